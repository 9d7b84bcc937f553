//! Translates `ssl.cipher.suites` from the standard names that Java uses to OpenSSL's.

/// Returns OpenSSL's cipher list for TLS 1.2, or `None` if the value names only suites of TLS 1.3. Those are left out,
/// because librdkafka cannot restrict them. Other names and OpenSSL's own syntax are kept.
pub(crate) fn openssl_cipher_list(suites: &str) -> Option<String> {
    let names = suites
        .split([',', ':', ' '])
        .filter(|name| !name.is_empty() && !name.contains('\0'));
    let translated = names.filter_map(|name| match openssl::ssl::cipher_name(name) {
        "(NONE)" => Some(name),
        // Only the suites of TLS 1.3 have the same name in OpenSSL.
        known if known == name => None,
        known => Some(known),
    });
    let list = translated.collect::<Vec<_>>().join(":");
    if list.is_empty() && !suites.is_empty() {
        tracing::warn!(
            suites,
            "ssl.cipher.suites has no effect: TLS 1.3 cipher suites cannot be restricted"
        );
    }
    (!list.is_empty()).then_some(list)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn standard_names_are_translated_and_openssl_syntax_is_kept() {
        let java = "TLS_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
        assert_eq!(
            openssl_cipher_list(java).as_deref(),
            Some("ECDHE-RSA-AES128-GCM-SHA256")
        );
        assert_eq!(openssl_cipher_list("HIGH:!aNULL").as_deref(), Some("HIGH:!aNULL"));
        assert_eq!(openssl_cipher_list("TLS_AES_128_GCM_SHA256"), None);
    }
}
