//! An axum service with an embedded topology.

#[tokio::main]
async fn main() -> Result<(), streams_dsl::BoxError> {
    axum_service::serve().await
}
