//! Extracts a route's path parameter.

use axum::extract::{FromRequestParts, Path};
use axum::http::request::Parts;

use crate::wire::Problem;

/// The last parameter of a request's path. Earlier ones belong to the router in which a program has nested the routes.
pub(crate) struct PathParameter(pub(crate) String);

impl<S: Send + Sync> FromRequestParts<S> for PathParameter {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let all = Path::<Vec<String>>::from_request_parts(parts, state).await;
        let Path(mut all) = all.map_err(|error| Problem::new(400, error.body_text()))?;
        match all.pop() {
            Some(last) => Ok(PathParameter(last)),
            None => Err(Problem::new(400, "the path has no parameter".to_owned())),
        }
    }
}
