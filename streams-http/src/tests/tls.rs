//! Encrypted, with a certificate that the test signs itself.

use std::path::Path;

use openssl::asn1::Asn1Time;
use openssl::bn::BigNum;
use openssl::hash::MessageDigest;
use openssl::pkey::PKey;
use openssl::rsa::Rsa;
use openssl::x509::extension::{BasicConstraints, SubjectAlternativeName};
use openssl::x509::{X509, X509NameBuilder};

use super::*;

use streams_core::test_driver::local_stores;

fn write_identity(certificate: &Path, key: &Path) {
    let pair = PKey::from_rsa(Rsa::generate(2048).unwrap()).unwrap();
    let mut name = X509NameBuilder::new().unwrap();
    name.append_entry_by_text("CN", "localhost").unwrap();
    let name = name.build();
    let mut builder = X509::builder().unwrap();
    builder.set_version(2).unwrap();
    let serial = BigNum::from_u32(1).unwrap().to_asn1_integer().unwrap();
    builder.set_serial_number(&serial).unwrap();
    builder.set_subject_name(&name).unwrap();
    builder.set_issuer_name(&name).unwrap();
    builder.set_pubkey(&pair).unwrap();
    builder.set_not_before(&Asn1Time::days_from_now(0).unwrap()).unwrap();
    builder.set_not_after(&Asn1Time::days_from_now(2).unwrap()).unwrap();
    builder
        .append_extension(BasicConstraints::new().ca().build().unwrap())
        .unwrap();
    let names = SubjectAlternativeName::new()
        .dns("localhost")
        .build(&builder.x509v3_context(None, None));
    builder.append_extension(names.unwrap()).unwrap();
    builder.sign(&pair, MessageDigest::sha256()).unwrap();
    std::fs::write(certificate, builder.build().to_pem().unwrap()).unwrap();
    std::fs::write(key, pair.private_key_to_pem_pkcs8().unwrap()).unwrap();
}

#[test]
fn tls_connections_trust_only_configured_authorities() {
    let folder = tempfile::tempdir().unwrap();
    let (certificate, key) = (folder.path().join("server.pem"), folder.path().join("server.key"));
    write_identity(&certificate, &key);
    let security = Security::default().tls(&certificate, &key).authorities(&certificate);
    let driver = filled();
    let owner = serve(local_stores(&driver), &security);
    let other = serve(elsewhere(&host(&owner)), &security);
    // A client that never starts its TLS session does not block others.
    let _silent = TcpStream::connect(other.address()).unwrap();
    let ask = |security: &Security| {
        let client = StoresClient::new([host(&other)], security).unwrap();
        let client = client.timeout(Duration::from_secs(2));
        block_on(async { client.store::<String, i64>("sums").get(&"7".to_owned()).await })
    };
    assert_eq!(ask(&security).unwrap().result.unwrap().value, 7);
    let stranger = Security::default().tls(&certificate, &key);
    let error = ask(&stranger).unwrap_err();
    assert!(error.to_string().contains("certificate"), "{error}");
    let missing = Security::default().tls(folder.path().join("none.pem"), &key);
    let error = StateServer::new()
        .security(missing)
        .listen("127.0.0.1:0".parse().unwrap());
    assert!(error.unwrap_err().to_string().contains("none.pem"));
}
