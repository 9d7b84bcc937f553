// @generated from the checks of earlier releases that `latest` lacks (docs/compatibility.md). Do not edit.
