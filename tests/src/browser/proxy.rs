//! A reverse proxy as operators put it in front of an instance: TLS, a path prefix, and now and then a slow or failing response.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use anyhow::{Context as _, Result};
use openssl::pkey::PKey;
use openssl::ssl::{SslAcceptor, SslMethod};
use openssl::x509::X509;
use streams_testkit::wait_until;

use crate::certificates::Authority;
use crate::local::LIMIT;

const PREFIX: &str = "/tools/shop";

/// What happens to a request.
#[derive(Clone, Copy, Debug)]
pub enum Fault {
    /// It waits until the fault ends.
    Hold,
    /// Its connection is closed.
    Cut,
    /// It gets a gateway's error page with this status.
    Status(u16),
}

struct Rule {
    text: String,
    fault: Fault,
    is_hit: AtomicBool,
    ended: OnceLock<()>,
}

/// A fault that lasts until this is dropped.
#[must_use]
pub struct InjectedFault(Arc<Rule>);

struct Shared {
    instance: String,
    acceptor: SslAcceptor,
    rules: Mutex<Vec<Arc<Rule>>>,
    is_stopped: AtomicBool,
}

/// A proxy on a loopback port. It stops when it is dropped.
pub struct ReverseProxy {
    address: SocketAddr,
    shared: Arc<Shared>,
}

impl ReverseProxy {
    /// Forwards to the plain HTTP port at `instance`.
    pub fn start(instance: &str) -> Result<Self> {
        let identity = Authority::new("gateway").issue("gateway", &["127.0.0.1"]);
        let mut acceptor = SslAcceptor::mozilla_intermediate_v5(SslMethod::tls_server())?;
        acceptor.set_certificate(&*X509::from_pem(identity.certificate.as_bytes())?)?;
        acceptor.set_private_key(&*PKey::private_key_from_pem(identity.key.as_bytes())?)?;
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let proxy = ReverseProxy {
            address: listener.local_addr()?,
            shared: Arc::new(Shared {
                instance: instance.to_owned(),
                acceptor: acceptor.build(),
                rules: Mutex::default(),
                is_stopped: AtomicBool::new(false),
            }),
        };
        let shared = Arc::clone(&proxy.shared);
        std::thread::spawn(move || {
            for stream in listener.incoming().map_while(Result::ok) {
                if shared.is_stopped.load(Ordering::SeqCst) {
                    break;
                }
                let shared = Arc::clone(&shared);
                // A browser also opens connections that it never uses, so a failure is left for the page to report.
                std::thread::spawn(move || drop(shared.serve(stream)));
            }
        });
        Ok(proxy)
    }

    /// Returns the address at which the proxy serves a path of the instance.
    #[must_use]
    pub fn url(&self, path: &str) -> String {
        format!("https://{}{PREFIX}{path}", self.address)
    }

    /// Applies a fault to the requests whose encoded path and query contain `text`.
    pub fn inject(&self, text: &str, fault: Fault) -> InjectedFault {
        let rule = Arc::new(Rule {
            text: text.to_owned(),
            fault,
            is_hit: AtomicBool::new(false),
            ended: OnceLock::new(),
        });
        let mut rules = self.shared.rules.lock().unwrap_or_else(PoisonError::into_inner);
        rules.push(Arc::clone(&rule));
        InjectedFault(rule)
    }
}

impl Drop for ReverseProxy {
    fn drop(&mut self) {
        self.shared.is_stopped.store(true, Ordering::SeqCst);
        // This wakes the thread that accepts connections.
        drop(TcpStream::connect(self.address));
    }
}

impl InjectedFault {
    /// Waits until the fault has affected a request.
    pub fn wait_for_request(&self) -> Result<()> {
        let what = format!("a request for {}", self.0.text);
        Ok(wait_until(&what, LIMIT, || Ok(self.0.is_hit.load(Ordering::SeqCst)))?)
    }
}

impl Drop for InjectedFault {
    fn drop(&mut self) {
        self.0.ended.get_or_init(|| ());
    }
}

impl Shared {
    /// Serves one `GET` request.
    fn serve(&self, stream: TcpStream) -> Result<()> {
        stream.set_read_timeout(Some(LIMIT))?;
        let mut browser = self.acceptor.accept(stream)?;
        let lines = BufReader::new(&mut browser).lines().map_while(Result::ok);
        let head = Vec::from_iter(lines.take_while(|line| !line.is_empty()));
        let (request_line, headers) = head.split_first().context("no request")?;
        let target = request_line.split(' ').nth(1).context("no target")?;
        let path = target.strip_prefix(PREFIX).filter(|path| path.starts_with('/'));
        let response = match (path, self.meet_fault(target)) {
            (_, Some(Fault::Cut)) => return Ok(()),
            (_, Some(Fault::Status(status))) => error_page(status),
            (None, _) => error_page(404),
            (Some(path), _) => self.forward(path, headers).unwrap_or_else(|_| error_page(502)),
        };
        browser.write_all(&response)?;
        browser.shutdown()?;
        Ok(())
    }

    /// Returns the fault for a request. A hold has ended by then.
    fn meet_fault(&self, target: &str) -> Option<Fault> {
        let rules = self.rules.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let applies = |rule: &Arc<Rule>| rule.ended.get().is_none() && target.contains(&rule.text);
        let rule = rules.into_iter().find(applies)?;
        rule.is_hit.store(true, Ordering::SeqCst);
        if let Fault::Hold = rule.fault {
            rule.ended.wait();
        }
        Some(rule.fault)
    }

    fn forward(&self, path: &str, headers: &[String]) -> Result<Vec<u8>> {
        // With HTTP/1.0 and no `Connection` header, the response ends when the connection closes.
        let mut request = format!("GET {path} HTTP/1.0\r\n");
        for header in headers.iter().filter(|header| !header.starts_with("Connection:")) {
            request.extend([header, "\r\n"]);
        }
        let (mut instance, mut response) = (TcpStream::connect(&self.instance)?, Vec::new());
        instance.set_read_timeout(Some(LIMIT))?;
        instance.write_all((request + "\r\n").as_bytes())?;
        instance.read_to_end(&mut response)?;
        Ok(response)
    }
}

fn error_page(status: u16) -> Vec<u8> {
    format!(
        "HTTP/1.0 {status} Gateway\r\nContent-Type: text/html\r\n\r\n<html><h1>{status} from the gateway</h1></html>"
    )
    .into()
}
