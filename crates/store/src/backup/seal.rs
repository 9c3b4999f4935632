//! A statement's content, encrypted under its content key.
//!
//! A key only ever seals one thing, the same salt and statement each time, so the nonce is constant.

use chacha20poly1305::Nonce;
use chacha20poly1305::aead::{Aead as _, Payload};
use interlock_record::{Entry, SALT_BYTES, StatementId};
use zeroize::Zeroizing;

use crate::content_keys::{Key, cipher};

/// What is authenticated along with the content begins so; the statement's id follows.
const DOMAIN: &[u8] = b"interlock/backup-content/v1\0";

fn domain(id: StatementId) -> Vec<u8> {
    [DOMAIN, &id.0].concat()
}

/// Salt and statement, sealed; `None` for an entry that was erased.
pub(super) fn seal(key: &Key, id: StatementId, entry: &Entry) -> Option<Vec<u8>> {
    let Entry::Kept { salt, statement } = entry else {
        return None;
    };
    let content = Zeroizing::new([salt.as_slice(), statement].concat());

    let aad = domain(id);
    let sealed = cipher(key).encrypt(
        &Nonce::default(),
        Payload {
            msg: &content,
            aad: &aad,
        },
    );
    Some(sealed.expect("a statement is shorter than the cipher's limit"))
}

/// The entry that was sealed; `None` where it was sealed under another key, or for another
/// statement.
pub(super) fn open(key: &Key, id: StatementId, sealed: &[u8]) -> Option<Entry> {
    let aad = domain(id);
    let content = cipher(key)
        .decrypt(
            &Nonce::default(),
            Payload {
                msg: sealed,
                aad: &aad,
            },
        )
        .ok()?;
    let content = Zeroizing::new(content);
    let (salt, statement) = content.split_at_checked(SALT_BYTES)?;
    Some(Entry::Kept {
        salt: salt.try_into().ok()?,
        statement: statement.to_vec(),
    })
}
