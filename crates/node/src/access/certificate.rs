//! The API's TLS certificate. It is read again when its file changes, so that renewing it needs no restart.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context as _, Result, ensure};
use interlock_node_transport::connection::ALPN;
use interlock_node_transport::system::Mutex;
use interlock_outbound::tls::crypto_provider;
use interlock_record::Time;
use rustls::pki_types::pem::{self, PemObject as _};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::{ClientHello, ResolvesServerCert, WebPkiClientVerifier};
use rustls::sign::CertifiedKey;
use rustls::{RootCertStore, ServerConfig};
use tokio_rustls::TlsAcceptor;
use x509_parser::certificate::X509Certificate;
use x509_parser::prelude::FromDer as _;

/// For clients without HTTP/2, which call the API in JSON.
const HTTP_1_1: &[u8] = b"http/1.1";

/// The files with which the API speaks TLS.
#[derive(Debug, Clone)]
pub struct ApiTlsFiles {
    /// The certificate chain, in PEM.
    pub certificate: PathBuf,
    /// The private key, in PEM.
    pub key: PathBuf,
    /// The authorities that issue client certificates, if clients need one.
    pub clients: Option<PathBuf>,
}

/// What a server with these files accepts, and the certificate that it shows.
///
/// # Errors
/// When a file cannot be read, or they do not fit together.
pub fn acceptor(files: &ApiTlsFiles) -> Result<(TlsAcceptor, Arc<ApiCertificate>)> {
    let provider = crypto_provider();
    let builder = ServerConfig::builder_with_provider(provider.clone());
    let builder = builder.with_safe_default_protocol_versions()?;
    let builder = match &files.clients {
        None => builder.with_no_client_auth(),
        Some(file) => {
            let mut roots = RootCertStore::empty();
            for certificate in read_certificates(file)
                .with_context(|| format!("api.client_certificates: {}", file.display()))?
            {
                roots.add(certificate)?;
            }
            ensure!(
                !roots.is_empty(),
                "{}: expected certificates, got none",
                file.display()
            );
            let verifier = WebPkiClientVerifier::builder_with_provider(roots.into(), provider);
            builder.with_client_cert_verifier(verifier.build()?)
        }
    };
    let certificate = Arc::new(ApiCertificate::read(files)?);
    let mut config = builder.with_cert_resolver(certificate.clone());
    config.alpn_protocols = vec![ALPN.to_vec(), HTTP_1_1.to_vec()];
    Ok((TlsAcceptor::from(Arc::new(config)), certificate))
}

/// The certificate and its key, as they are on disk now.
#[derive(Debug)]
pub struct ApiCertificate {
    files: ApiTlsFiles,
    loaded: Mutex<Loaded>,
}

#[derive(Debug)]
struct Loaded {
    certified: Arc<CertifiedKey>,
    /// The files at the last attempt to read them.
    versions: Versions,
    /// Whether that attempt failed. Its cause can go away without a change to the files.
    failed: bool,
}

/// The inode and its change time for both files. Copying tools can preserve the modification time.
type Versions = [Option<(u64, i64, i64)>; 2];

impl ApiCertificate {
    fn read(files: &ApiTlsFiles) -> Result<Self> {
        let loaded = Loaded {
            versions: versions(files),
            certified: Arc::new(certified(files)?),
            failed: false,
        };
        Ok(Self {
            files: files.clone(),
            loaded: Mutex::new(loaded),
        })
    }

    /// What clients are shown now.
    fn current(&self) -> Arc<CertifiedKey> {
        let versions = versions(&self.files);
        let mut loaded = self.loaded.lock();
        let changed = versions != loaded.versions;
        if changed || loaded.failed {
            let read = certified(&self.files);
            loaded.versions = versions;
            loaded.failed = read.is_err();
            match read {
                Ok(certified) => {
                    tracing::info!("has read the API's certificate again");
                    loaded.certified = Arc::new(certified);
                }
                Err(error) if changed => {
                    let error = format!("{error:#}");
                    tracing::warn!(error, "keeping the API's previous certificate");
                }
                Err(_) => {}
            }
        }
        loaded.certified.clone()
    }

    /// From when on clients refuse it: the first end in its chain.
    pub fn ends_at(&self) -> Option<Time> {
        first_end(&self.current().cert)
    }
}

/// When the first certificate of a chain ends.
fn first_end(chain: &[CertificateDer<'_>]) -> Option<Time> {
    let ends = chain.iter().filter_map(|certificate| {
        let (_, certificate) = X509Certificate::from_der(certificate).ok()?;
        let seconds = certificate.validity().not_after.timestamp();
        Time::from_micros(seconds.checked_mul(1_000_000)?)
    });
    ends.min()
}

/// When the API's certificate in a file ends, or the first of its chain.
///
/// # Errors
/// When there is none in it.
pub fn certificate_end(file: &Path) -> Result<Time> {
    first_end(&read_certificates(file)?).context("expected a certificate, got none")
}

fn read_certificates(file: &Path) -> Result<Vec<CertificateDer<'static>>, pem::Error> {
    let text = interlock_files::read(file).map_err(pem::Error::Io)?;
    CertificateDer::pem_slice_iter(&text).collect()
}

fn versions(files: &ApiTlsFiles) -> Versions {
    [&files.certificate, &files.key].map(|file| {
        file.metadata()
            .ok()
            .map(|it| (it.ino(), it.ctime(), it.ctime_nsec()))
    })
}

fn certified(
    ApiTlsFiles {
        certificate, key, ..
    }: &ApiTlsFiles,
) -> Result<CertifiedKey> {
    let chain = read_certificates(certificate)
        .with_context(|| format!("api.certificate: {}", certificate.display()))?;
    ensure!(
        !chain.is_empty(),
        "{}: expected a certificate, got none",
        certificate.display()
    );
    let secret = interlock_files::read(key)
        .map_err(pem::Error::Io)
        .and_then(|text| PrivateKeyDer::from_pem_slice(&text))
        .with_context(|| format!("api.key: {}", key.display()))?;
    CertifiedKey::from_der(chain, secret, &crypto_provider()).with_context(|| {
        format!(
            "{} and {} do not fit together",
            certificate.display(),
            key.display()
        )
    })
}

impl ResolvesServerCert for ApiCertificate {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.current())
    }
}
