//! Uses every public item of the releases, so a breaking change is a compile error here (docs/compatibility.md).
//!
//! Each module has the items that its feature set adds. `paths` imports every item by every public path. `signatures`
//! calls every function, builds or reads every struct, matches every enum and implements every trait. The modules at the top
//! level are those of the first release, and `latest` has those of the latest one. `earlier` has the checks of the releases
//! in between that `latest` lacks.
//!
//! If this crate stops compiling, restore the old API. Do not edit the generated files.
#![allow(unused, deprecated, opaque_hidden_inferred_bound, clippy::all)]
#![forbid(unsafe_code)]

#[rustfmt::skip]
mod no_features {
    mod paths;
    mod signatures;
}

#[cfg(feature = "default")]
#[rustfmt::skip]
mod default_features {
    mod paths;
    mod signatures;
}

#[cfg(feature = "all")]
#[rustfmt::skip]
mod all_features {
    mod paths;
    mod signatures;
}

#[rustfmt::skip]
mod latest {
    mod no_features {
        mod paths;
        mod signatures;
    }

    #[cfg(feature = "default")]
    mod default_features {
        mod paths;
        mod signatures;
    }

    #[cfg(feature = "all")]
    mod all_features {
        mod paths;
        mod signatures;
    }
}

#[rustfmt::skip]
mod earlier {
    mod no_features {
        mod paths;
        mod signatures;
    }

    #[cfg(feature = "default")]
    mod default_features {
        mod paths;
        mod signatures;
    }

    #[cfg(feature = "all")]
    mod all_features {
        mod paths;
        mod signatures;
    }
}

mod derive;

/// Stands for an application's type that implements a library trait.
struct Implementor<T>(T);

/// Compiles only if the argument has type `T`.
fn is<T>(_: T) {}
