//! What many rounds say of a ratio where one says little.

use std::fmt;

/// One contender's rate as a part of another's, round by round.
#[derive(Clone, Debug, Default)]
pub struct Ratios(Vec<f64>);

impl FromIterator<f64> for Ratios {
    fn from_iter<I: IntoIterator<Item = f64>>(ratios: I) -> Self {
        let mut ratios: Vec<f64> = ratios.into_iter().collect();
        ratios.sort_by(f64::total_cmp);
        Ratios(ratios)
    }
}

impl Ratios {
    /// The geometric mean, in which half and twice cancel out, and the bounds of its 95 % confidence interval. `None` with fewer
    /// than two rounds.
    #[must_use]
    #[allow(clippy::cast_precision_loss, reason = "a number of rounds")]
    pub fn mean(&self) -> Option<(f64, [f64; 2])> {
        let t = student_t(self.0.len().checked_sub(1)?)?;
        let rounds = self.0.len() as f64;
        let logarithms = self.0.iter().map(|ratio| ratio.ln());
        let mean = logarithms.clone().sum::<f64>() / rounds;
        let variance = logarithms.map(|each| (each - mean).powi(2)).sum::<f64>() / (rounds - 1.0);
        let margin = t * (variance / rounds).sqrt();
        Some((mean.exp(), [(mean - margin).exp(), (mean + margin).exp()]))
    }
}

/// Two-sided, 95 %. Between the rows the one before holds, which widens the interval a little.
fn student_t(freedom: usize) -> Option<f64> {
    const TABLE: [(usize, f64); 10] = [
        (1, 12.71),
        (2, 4.31),
        (3, 3.19),
        (4, 2.78),
        (5, 2.58),
        (7, 2.37),
        (10, 2.23),
        (15, 2.14),
        (20, 2.09),
        (30, 2.05),
    ];
    TABLE.iter().rfind(|(from, _)| *from <= freedom).map(|(_, t)| *t)
}

impl fmt::Display for Ratios {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some((mean, [low, high])) = self.mean() {
            write!(f, "{mean:.3} ({low:.3} to {high:.3} with 95 % confidence); ")?;
        }
        write!(f, "by round, sorted:")?;
        self.0.iter().try_for_each(|ratio| write!(f, " {ratio:.2}"))
    }
}

#[cfg(test)]
mod tests {
    use super::Ratios;

    #[test]
    fn half_and_twice_cancel_out_and_more_rounds_say_more() {
        let of = |rounds: usize| [2.0, 0.5].into_iter().cycle().take(rounds).collect::<Ratios>();
        assert_eq!(of(1).to_string(), "by round, sorted: 2.00");
        assert!(of(0).mean().is_none());
        // exp(3.19 * ln 2 / sqrt 3)
        assert_eq!(
            of(4).to_string(),
            "1.000 (0.279 to 3.584 with 95 % confidence); by round, sorted: 0.50 0.50 2.00 2.00"
        );
        assert!(of(100).to_string().starts_with("1.000 (0.867 to 1.154 "));
    }
}
