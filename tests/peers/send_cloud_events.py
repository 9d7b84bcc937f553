"""Sends seven events of 1,000,000 tokens with the CloudEvents SDK, in each of its APIs and modes.

Usage: send_cloud_events.py URL TOKEN CUSTOMER. It prints the answers.
"""

import sys
import urllib.request

from cloudevents.core.bindings import http
from cloudevents.core.v1.event import CloudEvent
from cloudevents.v1 import conversion
from cloudevents.v1.http import CloudEvent as OldCloudEvent

url, token, customer = sys.argv[1:]
data = {"model": "large", "input_tokens": 1_000_000, "output_tokens": 0}
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def attributes(subject):
    return {"source": "sdk", "type": "completion", "subject": subject, "datacontenttype": "application/json"}


def send(headers, body):
    request = urllib.request.Request(url, body, {**headers, "Authorization": f"Bearer {token}"})
    print(opener.open(request).read().decode())


for convert in (http.to_structured_event, http.to_binary_event):
    message = convert(CloudEvent(attributes(customer), data))
    send(message.headers, message.body)

# The older API does not percent-encode headers, so it cannot send every name in binary mode.
send(*conversion.to_structured(OldCloudEvent(attributes(customer), data)))
send(*conversion.to_binary(OldCloudEvent(attributes("plain"), data)))

batch = [http.to_structured_event(CloudEvent(attributes(customer), data)).body for _ in range(3)]
send({"Content-Type": "application/cloudevents-batch+json"}, b"[" + b",".join(batch) + b"]")
