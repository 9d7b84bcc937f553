-- Instances that start together take turns.
select pg_advisory_xact_lock(hashtext('ledger schema'));

create table if not exists transfers (
    -- What makes a booking happen once. Unlike the id in an inbox, it is kept for as long as the booking.
    source_event_id text primary key,
    from_account    text not null,
    to_account      text not null,
    cents           bigint not null check (cents > 0)
);

create table if not exists accounts (
    account       text primary key,
    balance_cents bigint not null
);
