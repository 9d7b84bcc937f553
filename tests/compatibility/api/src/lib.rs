//! Uses every public item of the releases, so a breaking change is a compile error here (docs/compatibility.md).
//!
//! Each module has the items that its feature set adds. `paths` imports every item by every public path. `signatures`
//! calls every function, builds or reads every struct, matches every enum and implements every trait. The modules at the top
//! level are those of the first release, and each later release has a module that is named after its commit.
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
mod cc7ad39a {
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
mod c7a3ad34 {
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
#[path = "92ef3085"]
mod commit_92ef3085 {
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
