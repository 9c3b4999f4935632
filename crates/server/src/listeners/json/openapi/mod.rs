//! The document at `/openapi.json`: what can be called in JSON, for people and for generators of clients.

mod comments;
mod schemas;

use std::sync::LazyLock;

use hyper::body::Bytes;
use interlock_node::access::{callers, needed_roles, role_name};
use interlock_wire::methods::Callers;
use prost_reflect::MethodDescriptor;
use serde_json::{Map, Value, json};

use self::comments::Comments;
use self::schemas::{Schemas, schema_name};
use super::descriptors::DESCRIPTORS;
use super::error::connect_codes;

/// Where the document is.
pub(super) const PATH: &str = "/openapi.json";

/// The document as text. Made when somebody asks for it first.
pub(super) static OPENAPI: LazyLock<Bytes> = LazyLock::new(|| document().to_string().into());

const ABOUT: &str = "Each method is a POST. Answers have every field, also those without a value; fields of a \
    request may be left out. Bytes are base64, 64-bit numbers are strings, times are RFC 3339. The comments come from \
    the proto files and name fields as they do: `id_type` is `idType` here, and a request may have either.";

/// The document.
fn document() -> Value {
    let mut schemas = Schemas::default();
    let mut paths = Map::new();
    for service in DESCRIPTORS.services() {
        for method in service
            .methods()
            .filter(|method| !method.is_client_streaming())
        {
            let path = format!("/{}/{}", service.full_name(), method.name());
            if let Some(callers) = callers(&path) {
                paths.insert(
                    path,
                    json!({ "post": operation(&method, callers, &mut schemas) }),
                );
            }
        }
    }

    let mut schemas = schemas.finish();
    schemas.insert("Error".to_owned(), error());
    json!({
        "openapi": "3.1.0",
        "info": { "title": "Interlock", "version": env!("CARGO_PKG_VERSION"), "description": ABOUT },
        "paths": paths,
        "components": {
            "schemas": schemas,
            "securitySchemes": { "token": {
                "type": "http",
                "scheme": "bearer",
                "description": "A token as `interlock token create` shows it.",
            } },
        },
    })
}

fn operation(method: &MethodDescriptor, callers: Callers, schemas: &mut Schemas) -> Value {
    let service = method.parent_service();
    let comments = Comments::of(&method.parent_file());
    let comment = comments.at(method.path());
    let (who, security) = security(callers);
    json!({
        "operationId": format!("{}_{}", service.name(), method.name()),
        "tags": [service.name()],
        "description": format!("{comment}\n\n{who}").trim(),
        "security": security,
        "requestBody": {
            "required": true,
            "content": { "application/json": { "schema": schemas.message(&method.input()) } },
        },
        "responses": {
            "200": answer(method, schemas),
            "default": {
                "description": "The call has failed.",
                "content": { "application/json": {
                    "schema": { "$ref": "#/components/schemas/Error" },
                } },
            },
        },
    })
}

/// Who may call a method, in words and as the document has it: a token with all roles of one requirement.
fn security(callers: Callers) -> (String, Vec<Value>) {
    match callers {
        Callers::Anybody => ("Needs no token.".to_owned(), Vec::new()),
        Callers::Owner => {
            let who =
                "Only for the node's own system user, at the Unix socket and without a token.";
            (who.to_owned(), Vec::new())
        }
        Callers::AnyToken => (
            "Needs a token with any role.".to_owned(),
            vec![json!({ "token": [] })],
        ),
        Callers::Roles(_) | Callers::RoleSets(_) => {
            let who = format!("Needs a token with {}.", needed_roles(callers));
            let requirements = callers.role_sets().map(|set| {
                let names: Vec<String> = set.iter().copied().map(role_name).collect();
                json!({ "token": names })
            });
            (who, requirements.collect())
        }
    }
}

fn answer(method: &MethodDescriptor, schemas: &mut Schemas) -> Value {
    let output = method.output();
    let schema = schemas.message(&output);
    if !method.is_server_streaming() {
        let content = json!({ "application/json": { "schema": schema } });
        return json!({ "description": "The answer.", "content": content });
    }
    let name = schema_name(output.full_name());
    let about = format!(
        "One JSON object a line, each of the schema {name}. If the stream fails, the last line is `{{\"error\": …}}` with the schema Error."
    );
    let lines = json!({ "schema": { "type": "string", "description": about } });
    json!({ "description": "A stream.", "content": { "application/x-ndjson": lines } })
}

/// What a failed call answers.
fn error() -> Value {
    let text = |about| json!({ "type": "string", "description": about });
    json!({
        "type": "object",
        "description": "Why a call has failed.",
        "required": ["code", "message"],
        "properties": {
            "code": { "type": "string", "enum": connect_codes(), "description": "The kind of the error." },
            "reason": text("The stable name of the reason, such as NO_TOKEN."),
            "message": text("For people."),
            "details": { "type": "array", "items": {
                "type": "object",
                "required": ["type", "value"],
                "properties": {
                    "type": text("The name of a protobuf message, such as google.rpc.BadRequest."),
                    "value": text("The message, in base64 without padding."),
                    "debug": { "type": "object", "description": "The same in JSON." },
                },
            } },
        },
    })
}

#[cfg(test)]
mod tests;
