//! The messages that a client receives during authentication, and the client's statistics.

use super::group::{check_response, frame};
use super::{Target, law, valid};
use crate::membership::codec::decode_response;
use crate::membership::codec::sasl::{SaslAuthenticateRequest, SaslHandshakeRequest};
use crate::membership::codec::scram::{ServerFirst, server_signature};
use crate::metrics::statistics;

pub(super) const TARGETS: &[Target] = &[
    Target {
        name: "sasl_handshake_v1",
        check: check_response::<SaslHandshakeRequest, 1>,
        seeds: || {
            valid(&[HANDSHAKE], |seed| {
                decode_response::<SaslHandshakeRequest>(1, 1, seed).is_ok()
            })
        },
    },
    Target {
        name: "sasl_authenticate_v2",
        check: check_response::<SaslAuthenticateRequest, 2>,
        seeds: || vec![authenticate(0, None, FIRST), authenticate(58, Some("refused"), "")],
    },
    Target {
        name: "scram_first",
        check: scram_first,
        seeds: || valid(&[FIRST], |seed| ServerFirst::read(seed, NONCE).is_ok()),
    },
    Target {
        name: "scram_last",
        check: |bytes| {
            let _ = server_signature(bytes);
            Ok(())
        },
        seeds: || vec![LAST.into(), "e=invalid-proof".into()],
    },
    Target {
        name: "client_statistics",
        check: client_statistics,
        seeds: || valid(&[STATISTICS], |seed| report(seed).is_some()),
    },
];

const HANDSHAKE: &[u8] = b"\0\0\0\x01\0\x21\0\0\0\x02\0\x05PLAIN\0\x0dSCRAM-SHA-256";

const NONCE: &str = "rOpr";
const FIRST: &str = "r=rOpr%hvYD,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
const LAST: &str = "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=";

const STATISTICS: &str = r#"{"name":"x","msg_size":9,"brokers":{
"a":{"req_timeouts":2,"tx":5,"txretries":1,"txerrs":1,"rxerrs":1,"connects":1,"txbytes":7,"rxbytes":8},
"b":{"req_timeouts":1,"tx":5,"txbytes":7,"rtt":{"avg":900,"cnt":3},"throttle":{"max":70}}},
"topics":{"in":{"partitions":{"0":{"hi_offset":120,"ls_offset":100},"-1":{"hi_offset":-1001}}}}}"#;

fn authenticate(error_code: i16, error: Option<&str>, message: &str) -> Vec<u8> {
    frame(|out| {
        out.i16(error_code);
        out.opt_string(error);
        out.bytes(message.as_bytes());
        out.i64(1_000);
        out.no_tags();
    })
}

fn scram_first(bytes: &[u8]) -> Result<(), String> {
    let Ok(first) = ServerFirst::read(bytes, NONCE) else {
        return Ok(());
    };
    let theirs = first.nonce.strip_prefix(NONCE).unwrap_or_default();
    law(!theirs.is_empty(), "the nonce goes on from ours")?;
    law(first.text.as_bytes() == bytes, "the whole message is signed")?;
    let bounded = first.iterations <= 1_000_000 && first.salt.len() < bytes.len();
    law(bounded, "the work of the proof is bounded")
}

fn report(bytes: &[u8]) -> Option<statistics::ClientReport> {
    statistics::read(&String::from_utf8_lossy(bytes))
}

fn client_statistics(bytes: &[u8]) -> Result<(), String> {
    let mut ends = report(bytes).unwrap_or_default().ends.into_values();
    law(
        ends.all(|ends| ends.readable >= 0 && ends.end >= 0),
        "ends that are not known are left out",
    )
}
