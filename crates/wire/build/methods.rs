//! Generates what the proto files say about the API's methods. `src/methods.rs` adds the rest.

use std::fmt::{self, Write as _};

use heck::ToSnakeCase as _;
use prost_types::FileDescriptorSet;

const PACKAGE: &str = "interlock.v1";

/// The source of `Method`, `MethodRequest` and `for_each_rpc!`.
pub(crate) fn generate(descriptors: &FileDescriptorSet) -> Result<String, fmt::Error> {
    let files = || {
        descriptors
            .file
            .iter()
            .filter(|file| file.package() == PACKAGE)
    };
    let has_field = |message: &str, field: &str| {
        let mut named = files()
            .flat_map(|it| &it.message_type)
            .filter(|it| it.name() == message);
        named.any(|message| message.field.iter().any(|it| it.name() == field))
    };

    let [
        mut variants,
        mut all,
        mut paths,
        mut by_path,
        mut streams,
        mut requests,
        mut rpcs,
    ] = [const { String::new() }; 7];
    for service in files().flat_map(|file| &file.service) {
        for method in &service.method {
            let service = service.name();
            let name = method.name();
            let path = format!("/{PACKAGE}.{service}/{name}");
            writeln!(variants, "#[doc = \"`{service}.{name}`\"] {name},")?;
            writeln!(all, "Self::{name},")?;
            writeln!(paths, "Self::{name} => ({name:?}, {path:?}),")?;
            writeln!(by_path, "{path:?} => Some(Self::{name}),")?;

            let request = short_name(method.input_type());
            let mut response = format!("v1::{}", short_name(method.output_type()));
            if method.server_streaming() {
                writeln!(streams, "| Self::{name}")?;
                response = format!("tonic::Streaming<{response}>");
            }

            // A method that shares another one's request needs a wrapper type in the client.
            if request != format!("{name}Request") || method.client_streaming() {
                continue;
            }
            writeln!(requests, "impl MethodRequest for v1::{request} {{")?;
            writeln!(requests, "const METHOD: Method = Method::{name}; }}")?;

            let module = service.to_snake_case();
            let function = name.to_snake_case();
            write!(
                rpcs,
                "{module}_client::{service}Client.r#{function}({request}) -> {response}"
            )?;
            if has_field(request, "idempotency_key") {
                write!(rpcs, ", key = idempotency_key")?;
            }
            if !method.server_streaming()
                && has_field(short_name(method.output_type()), "freshness")
            {
                write!(rpcs, ", freshness = freshness")?;
            }
            writeln!(rpcs, ";")?;
        }
    }

    Ok(format!(
        "/// An RPC of the API.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Method {{ {variants} }}

        impl Method {{
            /// Every method.
            pub const ALL: &[Self] = &[{all}];

            /// The method at an HTTP path.
            pub fn from_path(path: &str) -> Option<Self> {{ match path {{ {by_path} _ => None }} }}

            /// Its name without the service, such as `Lookup`.
            pub const fn name(self) -> &'static str {{ self.name_and_path().0 }}

            /// Its HTTP path, such as `/interlock.v1.Platform/Lookup`.
            pub const fn path(self) -> &'static str {{ self.name_and_path().1 }}

            /// Whether it responds with a stream.
            pub const fn is_stream(self) -> bool {{ matches!(self, {streams}) }}

            const fn name_and_path(self) -> (&'static str, &'static str) {{ match self {{ {paths} }} }}
        }}

        /// The request message that is named after a method.
        pub trait MethodRequest {{
            /// That method.
            const METHOD: Method;
        }}
        {requests}

        /// Calls a macro with the generated client, the request and the response of every `MethodRequest`.
        #[macro_export]
        macro_rules! for_each_rpc {{ ($then:ident) => {{ $then! {{ {rpcs} }} }}; }}"
    ))
}

fn short_name(full_name: &str) -> &str {
    full_name.rsplit('.').next().unwrap_or(full_name)
}
