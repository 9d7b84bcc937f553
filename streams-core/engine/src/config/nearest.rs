//! Suggests the closest known name for a mistyped one.

/// The maximum edit distance of a typo. A long name that differs more is a different name.
const TYPOS: usize = 5;

/// Returns the name with the smallest edit distance, if it is close enough to be a typo.
pub(super) fn nearest<'n>(wanted: &str, names: impl Iterator<Item = &'n str>) -> Option<&'n str> {
    let (length, most) = (wanted.chars().count(), (wanted.len() / 3).clamp(2, TYPOS));
    // The length difference is a cheap lower bound for the distance.
    names
        .filter(|name| name.chars().count().abs_diff(length) <= most)
        .map(|name| (strsim::levenshtein(wanted, name), name))
        .filter(|(distance, _)| *distance <= most)
        .min()
        .map(|(_, name)| name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_that_is_like_none_has_no_nearest() {
        assert_eq!(
            nearest("linger.m", ["linger.ms", "poll.ms"].into_iter()),
            Some("linger.ms")
        );
        assert_eq!(nearest("zzzzzz", ["linger.ms", "poll.ms"].into_iter()), None);
    }
}
