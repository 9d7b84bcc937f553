//! Access rules on a broker, by a request of our own: the client library has none.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;

/// The resource type of an ACL, numbered as in `org.apache.kafka.common.resource.ResourceType`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Resource {
    /// Topics.
    Topic = 2,
    /// Consumer groups.
    Group = 3,
    /// The cluster, by the name `kafka-cluster`.
    Cluster = 4,
    /// Transactional ids.
    TransactionalId = 5,
}

/// The operation of an ACL, numbered as in `org.apache.kafka.common.acl.AclOperation`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation {
    /// Everything.
    All = 2,
    /// Reading.
    Read = 3,
    /// Writing.
    Write = 4,
    /// Creating.
    Create = 5,
    /// Deleting.
    Delete = 6,
    /// Looking at it.
    Describe = 8,
    /// Looking at its settings.
    DescribeConfigs = 10,
    /// Changing its settings.
    AlterConfigs = 11,
}

const CREATE_ACLS: i16 = 30;
const VERSION: i16 = 2;
const DENY: u8 = 2;
const ALLOW: u8 = 3;
const LITERAL: u8 = 3;
const PREFIXED: u8 = 4;

/// One entry of an authorizer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rule {
    /// The name of the resource, or its prefix.
    pub name: String,
    /// The operation.
    pub operation: Operation,
    resource: Resource,
    pattern: u8,
    principal: String,
    permission: u8,
}

impl Rule {
    /// The entries that a call of `kafka-acls.sh --add` makes.
    ///
    /// # Panics
    /// If it has no resource or principal, or has an unknown operation.
    #[must_use]
    pub fn of_command(command: &str) -> Vec<Rule> {
        use Operation::{AlterConfigs, Create, Delete, Describe, DescribeConfigs, Read, Write};
        let values = |option: &'static str| {
            let pairs = command.split(' ').zip(command.split(' ').skip(1));
            pairs.filter(move |(word, _)| *word == option).map(|(_, value)| value)
        };
        let rule = |operation: &str| {
            let resources = [
                ("--topic", Resource::Topic),
                ("--group", Resource::Group),
                ("--transactional-id", Resource::TransactionalId),
            ];
            let (name, resource) = resources
                .into_iter()
                .find_map(|(option, resource)| Some((values(option).next()?, resource)))?;
            let is_prefix = values("--resource-pattern-type").any(|pattern| pattern == "prefixed");
            let known = [Read, Write, Create, Delete, Describe, DescribeConfigs, AlterConfigs];
            Some(Rule {
                name: name.to_owned(),
                operation: known.into_iter().find(|known| format!("{known:?}") == operation)?,
                resource,
                pattern: if is_prefix { PREFIXED } else { LITERAL },
                principal: values("--allow-principal").next()?.to_owned(),
                permission: ALLOW,
            })
        };
        values("--operation")
            .map(rule)
            .collect::<Option<_>>()
            .unwrap_or_else(|| panic!("not understood: {command}"))
    }

    /// Whether it grants what the other grants.
    #[must_use]
    pub fn covers(&self, other: &Rule) -> bool {
        let is_named = self.name == other.name || (self.pattern == PREFIXED && other.name.starts_with(&self.name));
        is_named && (self.resource, self.operation) == (other.resource, other.operation)
    }

    fn for_anonymous(resource: Resource, name: &str, pattern: u8) -> Rule {
        Rule {
            name: name.to_owned(),
            operation: Operation::All,
            resource,
            pattern,
            principal: "User:ANONYMOUS".to_owned(),
            permission: ALLOW,
        }
    }
}

/// Allows all principals every operation except one on the resources whose names start with `prefix`. The broker must
/// have an authorizer that allows access to resources without ACLs.
///
/// # Panics
/// If the broker rejects the ACLs.
pub fn deny(bootstrap: &str, resource: Resource, prefix: &str, operation: Operation) {
    // There is one cluster.
    let pattern = if resource == Resource::Cluster {
        LITERAL
    } else {
        PREFIXED
    };
    let all = Rule::for_anonymous(resource, prefix, pattern);
    let but = Rule {
        operation,
        permission: DENY,
        ..all.clone()
    };
    create(bootstrap, &[all, but]);
}

/// Lets anonymous clients do everything. No resource is without a rule then, so others may do nothing until it is granted.
///
/// # Panics
/// As [`deny`].
pub fn reserve_for_anonymous(bootstrap: &str) {
    let all = [
        (Resource::Cluster, "kafka-cluster"),
        (Resource::Topic, "*"),
        (Resource::Group, "*"),
        (Resource::TransactionalId, "*"),
    ];
    create(
        bootstrap,
        &all.map(|(resource, name)| Rule::for_anonymous(resource, name, LITERAL)),
    );
}

/// Adds rules.
///
/// # Panics
/// As [`deny`].
pub fn create(bootstrap: &str, rules: &[Rule]) {
    let mut request = Vec::new();
    request.extend_from_slice(&CREATE_ACLS.to_be_bytes());
    request.extend_from_slice(&VERSION.to_be_bytes());
    request.extend_from_slice(&7_i32.to_be_bytes());
    // The client id, then no tagged fields: the head of a flexible request.
    request.extend_from_slice(&4_i16.to_be_bytes());
    request.extend_from_slice(b"acls\0");
    // Lengths are one more than they are.
    let length = u8::try_from(rules.len() + 1).ok().filter(|length| *length < 128);
    let length = length.unwrap_or_else(|| panic!("too many rules"));
    request.push(length);
    for rule in rules {
        request.push(rule.resource as u8);
        text(&mut request, &rule.name);
        request.push(rule.pattern);
        text(&mut request, &rule.principal);
        text(&mut request, "*");
        request.extend_from_slice(&[rule.operation as u8, rule.permission, 0]);
    }
    request.push(0);
    // Correlation id, tagged fields, throttle time; for each rule an error code, an empty message and no tagged fields.
    let results = [0, 0, 1, 0].repeat(rules.len());
    let expected = [&7_i32.to_be_bytes()[..], &[0, 0, 0, 0, 0, length], &results, &[0]].concat();
    assert_eq!(exchange(bootstrap, &request), expected);
}

fn text(out: &mut Vec<u8>, text: &str) {
    let length = u8::try_from(text.len() + 1).unwrap_or_else(|_| panic!("{text} is too long"));
    assert!(length < 128, "{text} is too long");
    out.push(length);
    out.extend_from_slice(text.as_bytes());
}

pub(crate) fn exchange(server: &str, request: &[u8]) -> Vec<u8> {
    try_exchange(server, request).unwrap_or_else(|error| panic!("{server}: {error}"))
}

/// Sends a request, given without its length, and returns the response.
///
/// # Errors
/// When the connection fails.
pub fn try_exchange(server: &str, request: &[u8]) -> std::io::Result<Vec<u8>> {
    let mut stream = TcpStream::connect(server)?;
    stream.set_read_timeout(Some(std::time::Duration::from_secs(60)))?;
    let length = u32::try_from(request.len()).unwrap_or(0);
    stream.write_all(&[&length.to_be_bytes()[..], request].concat())?;
    let mut length = [0; 4];
    stream.read_exact(&mut length)?;
    let mut answer = vec![0; u32::from_be_bytes(length) as usize];
    stream.read_exact(&mut answer)?;
    Ok(answer)
}
