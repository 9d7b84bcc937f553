//! Chooses the serde of a `Vec`: plain bytes for `u8`, and a list for other elements.
//!
//! `vec![1, 2]` must be inferred as a `Vec<u8>`, because stored data depends on it. With one impl for bytes and one for lists, the
//! compiler would fall back to `i32`. It does prefer a trait object's own associated types to those of an impl, so the choice
//! goes through [`PreferBytes`].

use super::collections::Elements;
use crate::serde::primitives::Bytes;
use crate::serde::{DefaultSerde, Serde};

/// A `Vec<u8>` is plain bytes. A `Vec` of any type with a default serde is a list.
impl<T: VecElement> DefaultSerde for Vec<T> {
    type Serde = T::VecSerde;
}

/// `u8`, or a type with a default serde. This step postpones the choice while nothing is known about the element, as in `Vec::new()`.
pub trait VecElement: Sized + 'static {
    /// The serde of the vector.
    type VecSerde: Serde<Vec<Self>> + Default;
}

impl<T: 'static> VecElement for T
where
    PreferBytes: SerdeOfVec<T, Element = T>,
{
    type VecSerde = <PreferBytes as SerdeOfVec<T>>::Serde;
}

type PreferBytes = dyn SerdeOfVec<u8, Element = u8, Serde = Bytes>;

/// Maps an element type to the serde of its vector.
pub trait SerdeOfVec<T> {
    /// Always `T`. Requiring that is what makes an untyped integer a `u8`.
    type Element;
    /// The serde of the vector.
    type Serde: Serde<Vec<T>> + Default;
}

impl<T: DefaultSerde, Any: ?Sized> SerdeOfVec<T> for Any {
    type Element = T;
    type Serde = Elements<T::Serde>;
}
