//! A file of customers: a table with a column for the platform's references and one for each kind of identifier.

use std::collections::BTreeMap;

use interlock_record::IdType;
use interlock_tables::{Column, FileErrors, Mistakes, RoundedNumbers, Row, Table};
use interlock_wire::v1;

use crate::client::{PASSPORT_COUNTRY_COLUMN, identifier_columns, row_identifiers};

/// The most customers of one file; they are all kept in memory.
const MAX_CUSTOMERS: usize = 20_000_000;

const REFERENCE: usize = 0;
const GROUP: usize = 1;
const PASSPORT_COUNTRY: usize = 2;
const FIRST_IDENTIFIER: usize = 3;

const REFERENCE_COLUMN: Column = Column {
    name: "reference",
    titles: &[
        "ref",
        "customer",
        "customerid",
        "customerno",
        "customernumber",
        "userid",
        "客户号",
        "客户编号",
        "客户id",
        "用户id",
        "用户编号",
    ],
    is_required: true,
};
const GROUP_COLUMN: Column = Column {
    name: "group",
    titles: &["customergroup", "segment", "分组", "客户分组", "客群"],
    is_required: false,
};

/// What a file says.
#[derive(Debug, Default)]
pub(super) struct CustomerFile {
    /// Customers by their references, with the line on which each is first.
    pub customers: BTreeMap<String, (u64, v1::Customer)>,
    /// Lines that are wrong, with their references if they have one.
    pub refused: Vec<(u64, Option<String>, String)>,
    /// The titles of columns that are not read.
    pub unread: Vec<String>,
}

/// Reads a file; `file` is its name, for errors. Several lines with one reference are one customer.
///
/// # Errors
/// When it is no such table, has nobody, or was damaged as a whole by a spreadsheet.
pub(super) fn read(file: &str, bytes: Vec<u8>) -> Result<CustomerFile, FileErrors> {
    let identifiers = identifier_columns();
    let columns: Vec<Column> = [REFERENCE_COLUMN, GROUP_COLUMN, PASSPORT_COUNTRY_COLUMN]
        .into_iter()
        .chain(identifiers.iter().map(|(_, column)| *column))
        .collect();
    let id_types: Vec<IdType> = identifiers.into_iter().map(|(id_type, _)| id_type).collect();
    let mut table = Table::read(file, bytes, &columns)?;
    let mut mistakes = Mistakes::new(file);
    let mut rounded = RoundedNumbers::default();
    let unread = table.other_titles().map(|(_, title)| title.to_owned()).collect();
    let mut found = CustomerFile { unread, ..CustomerFile::default() };
    loop {
        match table.next_row() {
            Ok(None) => break,
            Ok(Some(row)) => found.add(&row, &id_types, &mut rounded),
            Err(error) => found.refused.push((error.line.into(), None, error.message)),
        }
        if found.customers.len() > MAX_CUSTOMERS {
            mistakes.add(1, format!("expected at most {MAX_CUSTOMERS} customers: split the file"));
            break;
        }
    }
    if let Some((line, message)) = rounded.found() {
        mistakes.add(line, message);
    }
    if found.customers.is_empty() && found.refused.is_empty() {
        mistakes.add(1, "expected customers below the header, got none");
    }
    mistakes.or(found)
}

impl CustomerFile {
    fn add(&mut self, row: &Row<'_>, id_types: &[IdType], rounded: &mut RoundedNumbers) {
        let reference = row.required(REFERENCE);
        let added = reference
            .clone()
            .and_then(|reference| self.add_line(reference, row, id_types, rounded));
        if let Err(message) = added {
            self.refused.push((row.line, reference.ok(), message));
        }
    }

    fn add_line(
        &mut self,
        reference: String,
        row: &Row<'_>,
        id_types: &[IdType],
        rounded: &mut RoundedNumbers,
    ) -> Result<(), String> {
        let group = row.text(GROUP)?.unwrap_or_default().to_lowercase();
        let columns = (FIRST_IDENTIFIER, PASSPORT_COUNTRY);
        let identifiers = row_identifiers(row, columns, id_types, rounded)?;
        if identifiers.is_empty() {
            return Err(
                "expected an identity number, phone, bank card, device, passport or permit"
                    .to_owned(),
            );
        }
        let new = v1::Customer {
            reference: reference.clone(),
            group: group.clone(),
            identifiers: Vec::new(),
        };
        let (first, customer) = self.customers.entry(reference).or_insert((row.line, new));
        if customer.group != group {
            return Err(format!(
                "group: expected {:?} as on this customer's line {first}, got {group:?}",
                customer.group
            ));
        }
        for identifier in identifiers {
            if !customer.identifiers.contains(&identifier) {
                customer.identifiers.push(identifier);
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use interlock_client::identifier;

    use super::*;

    fn read(text: &str) -> Result<CustomerFile, String> {
        super::read("customers.csv", text.as_bytes().to_vec()).map_err(|error| error.to_string())
    }

    #[test]
    fn a_customer_has_all_identifiers_of_his_lines() {
        let text = "客户编号,分组,身份证号,手机号,设备号,备注\nC-1,Good,11010519491231002X,13912345678,,\nC-2,,,13900139000,d-2,vip\nC-1,good,,13700137000,d-1,\n";
        let found = read(text).expect("it is a table");
        let of = |reference: &str| {
            let (line, customer) = &found.customers[reference];
            (*line, customer.group.as_str(), customer.identifiers.len())
        };
        assert_eq!((of("C-1"), of("C-2")), ((2, "good", 4), (3, "", 2)));
        assert_eq!((found.customers.len(), found.unread), (2, vec!["备注".to_owned()]));
    }

    #[test]
    fn a_customer_may_have_a_passport_or_a_permit() {
        let text = "客户编号,国籍,护照号,回乡证,台胞证,永居证\nC-1,USA,910239248,,,\nC-2,美国,CHN G48947646,,,\nC-3,,,H76543210,07654321,KAZ110090123105\n";
        let found = read(text).expect("it is a table");
        let given = |reference: &str| -> Vec<v1::Subject> {
            found.customers[reference].1.identifiers.clone()
        };
        let passport = |value: &str| vec![identifier(IdType::Passport, value.to_owned())];
        assert_eq!(given("C-1"), passport("USA 910239248"));
        assert_eq!(given("C-2"), passport("CHN G48947646"));
        let permits = [
            (IdType::TravelPermit, "H76543210"),
            (IdType::TravelPermit, "07654321"),
            (IdType::ResidencePermit, "KAZ110090123105"),
        ];
        let permits = permits.map(|(id_type, value)| identifier(id_type, value.to_owned()));
        assert_eq!(given("C-3"), permits);
    }

    #[test]
    fn a_phone_number_saved_as_an_amount_is_that_number() {
        let text = "reference,phone\nC-1,13912345678\nC-1,13912345678.0\nC-1,\"13,912,345,678\"\n";
        let found = read(text).expect("it is a table");
        assert_eq!(found.customers["C-1"].1.identifiers.len(), 1);
    }

    #[test]
    fn a_wrong_line_costs_only_itself() {
        let text = "reference,group,phone\n,a,13912345678\nC-1,a,\nC-2,a,13912345678\nC-2,b,13900139000\nC-3,a,1.38E+10\nC-4\n";
        let found = read(text).expect("it is a table");
        let refused: Vec<_> = found
            .refused
            .iter()
            .map(|(line, reference, _)| (*line, reference.as_deref()))
            .collect();
        assert_eq!(
            refused,
            [(2, None), (3, Some("C-1")), (5, Some("C-2")), (6, Some("C-3")), (7, None)]
        );
        assert_eq!(found.customers.into_keys().collect::<Vec<_>>(), ["C-2"]);
    }

    #[test]
    fn what_is_no_list_of_customers_is_refused() {
        for (text, expected) in
            [("phone\n13912345678\n", "reference"), ("reference,phone\n", "got none")]
        {
            let error = read(text).expect_err(text);
            assert!(error.contains(expected), "{text}: {error}");
        }
    }
}
