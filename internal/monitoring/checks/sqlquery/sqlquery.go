// Package sqlquery runs a query on a database. It has the drivers for PostgreSQL, MariaDB and MySQL.
// Importing probes/sql adds that for SQL Server, which the agent-only program does without.
package sqlquery

import (
	"cmp"
	"context"
	"crypto/tls"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/futago/futago/internal/futago"
)

const (
	maxRows  = 20_000
	maxBytes = 8 << 20 // received on one connection
)

// Query opens a connection and runs one query in a transaction that it rolls back. Except
// on SQL Server, the transaction is read-only.
type Query struct {
	// Driver is a key of [Drivers].
	Driver string
	Host   string
	// Port is 0 for the driver's default.
	Port uint16
	// Socket, if set, is a Unix socket that replaces the host and the port.
	Socket                   string
	Database, User, Password string
	// TLS, if set, requires encryption. Without it, PostgreSQL and MySQL get unverified TLS where they offer it.
	TLS *tls.Config
	SQL string
	// Args are bound to the query's placeholders.
	Args []string

	// reply is the server's first, once Rows has connected.
	reply *firstReply
	// triesTLS says that TLS is only this attempt's choice.
	triesTLS bool
}

var errSettings = errors.New("the settings are not valid")

// begin signs in, and begins a transaction. As the databases' own clients do, it prefers TLS, and
// continues without it after a failed handshake or a refusal by pg_hba.conf. It sends no password twice.
func (p Query) begin(ctx context.Context) (*sql.DB, *sql.Tx, error) {
	if p.TLS != nil || p.Socket != "" || p.Driver == "sqlserver" {
		return p.attempt(ctx)
	}
	encrypted := p
	encrypted.TLS, encrypted.triesTLS = &tls.Config{ServerName: p.Host, InsecureSkipVerify: true}, true //nolint:gosec // better than clear text
	db, tx, err := encrypted.attempt(ctx)
	if err == nil || ctx.Err() != nil {
		return db, tx, err
	}
	dial, isNetwork := errors.AsType[*net.OpError](err)
	unreachable := isNetwork && dial.Op == "dial"
	failedHandshake := Reply(err) == "" && !unreachable
	if failedHandshake || NeedsRule(err) {
		return p.attempt(ctx)
	}
	return nil, nil, err
}

// attempt is one connection of [Query.begin].
func (p Query) attempt(ctx context.Context) (*sql.DB, *sql.Tx, error) {
	p.reply = &firstReply{}
	connector, err := p.connector(ctx)
	if err != nil {
		return nil, nil, errSettings
	}
	db := sql.OpenDB(connector)
	tx, err := db.BeginTx(ctx, &sql.TxOptions{ReadOnly: p.Driver != "sqlserver"})
	if err == nil {
		return db, tx, nil
	}
	_ = db.Close()
	if Reply(err) != "" { // the driver has finished reading
		err = &RejectionError{err, p.method()}
	}
	return nil, nil, err
}

// Rows returns the result, in which NULL is an empty string. It gives the outcome of the sign-in to note, which may replace its error.
func (p Query) Rows(ctx context.Context, note func(err error, rejected bool) error) (columns []string, rows [][]string, _ error) {
	db, tx, err := p.begin(ctx)
	if errors.Is(err, errSettings) {
		return nil, nil, note(futago.Errorf(futago.CodeInvalid, "the connection settings for %s at %s are not valid", p.Driver, cmp.Or(p.Socket, p.Host)), false)
	}
	if err != nil {
		cause, rejected := cmp.Or(ctx.Err(), err), Drivers[p.Driver].Rejected(err)
		return nil, nil, note(futago.Errorf(futago.CodeUnavailable, "cannot connect to %s at %s", p.Driver, cmp.Or(p.Socket, p.Host)).Wrap(cause), rejected)
	}
	defer db.Close()
	_ = note(nil, false)
	defer func() { _ = tx.Rollback() }()
	if p.Driver == "mysql" {
		limitMySQL(ctx, tx)
	}
	if columns, rows, err = p.query(ctx, tx); err != nil {
		return nil, nil, futago.Errorf(futago.CodeUnavailable, "the query failed on %s at %s", p.Driver, cmp.Or(p.Socket, p.Host)).Wrap(cmp.Or(ctx.Err(), err))
	}
	return columns, rows, nil
}

// limitMySQL has the server end the query just after the check's deadline. The driver only
// closes the connection, which a running query does not notice.
func limitMySQL(ctx context.Context, tx *sql.Tx) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return
	}
	limit := max(0, time.Until(deadline)) + 100*time.Millisecond
	if _, err := tx.ExecContext(ctx, fmt.Sprintf("SET SESSION max_statement_time = %.3f", limit.Seconds())); err != nil { // not MariaDB
		_, _ = tx.ExecContext(ctx, fmt.Sprintf("SET SESSION max_execution_time = %d", limit.Milliseconds())) // MySQL before 5.7 has no limit
	}
}

func (p Query) query(ctx context.Context, tx *sql.Tx) (columns []string, table [][]string, _ error) {
	args := make([]any, len(p.Args))
	for i, a := range p.Args {
		args[i] = a
	}
	rows, err := tx.QueryContext(ctx, p.SQL, args...)
	if err != nil {
		return nil, nil, err
	}
	defer rows.Close()
	columns, err = rows.Columns()
	cells, pointers := make([]sql.NullString, len(columns)), make([]any, len(columns))
	for i := range cells {
		pointers[i] = &cells[i]
	}
	for err == nil && rows.Next() {
		if len(table) == maxRows {
			return nil, nil, fmt.Errorf("it returned more than %d rows", maxRows)
		}
		err = rows.Scan(pointers...)
		row := make([]string, len(cells))
		for i, c := range cells {
			row[i] = c.String
		}
		table = append(table, row)
	}
	return columns, table, cmp.Or(err, rows.Err())
}
