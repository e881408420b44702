// Package sql checks that PostgreSQL, MySQL, MariaDB or SQL Server answers a query.
package sql

import (
	"cmp"
	"context"
	"crypto/tls"
	"database/sql"
	"fmt"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
)

const (
	maxRows  = 20_000
	maxBytes = 8 << 20 // received on one connection
)

// Probe opens a connection and runs one query in a transaction that it rolls back. Except
// on SQL Server, the transaction is read-only.
type Probe struct {
	// Driver is postgres, mysql or sqlserver.
	Driver string
	Host   string
	// Port is 0 for the driver's default.
	Port                     uint16
	Database, User, Password string
	// TLS, if set, requires encryption.
	TLS   *tls.Config
	Query string
	// Args are bound to the query's placeholders.
	Args []string
}

// Look fails unless the query succeeds.
func (p Probe) Look(ctx context.Context) error {
	_, _, err := p.Rows(ctx)
	return err
}

// Rows is Look, and returns the result. NULL is an empty string.
func (p Probe) Rows(ctx context.Context) (columns []string, rows [][]string, _ error) {
	return p.RowsNoting(ctx, private.Key{}, func(err error, _ bool) error { return err })
}

// RowsNoting is Rows that gives the outcome of the sign-in to note, which may replace its error.
func (p Probe) RowsNoting(ctx context.Context, _ private.Key, note func(err error, rejected bool) error) (columns []string, rows [][]string, _ error) {
	connector, err := p.connector(ctx)
	if err != nil {
		return nil, nil, note(futago.Errorf(futago.CodeInvalid, "the connection settings for %s at %s are not valid", p.Driver, p.Host), false)
	}
	db := sql.OpenDB(connector)
	defer db.Close()
	tx, err := db.BeginTx(ctx, &sql.TxOptions{ReadOnly: p.Driver != "sqlserver"})
	if err != nil {
		return nil, nil, note(futago.Errorf(futago.CodeUnavailable, "cannot connect to %s at %s", p.Driver, p.Host).Wrap(cmp.Or(ctx.Err(), err)), rejected(err))
	}
	_ = note(nil, false)
	defer func() { _ = tx.Rollback() }()
	if p.Driver == "mysql" {
		limitMySQL(ctx, tx)
	}
	if columns, rows, err = p.query(ctx, tx); err != nil {
		return nil, nil, futago.Errorf(futago.CodeUnavailable, "the query failed on %s at %s", p.Driver, p.Host).Wrap(cmp.Or(ctx.Err(), err))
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

func (p Probe) query(ctx context.Context, tx *sql.Tx) (columns []string, table [][]string, _ error) {
	args := make([]any, len(p.Args))
	for i, a := range p.Args {
		args[i] = a
	}
	rows, err := tx.QueryContext(ctx, p.Query, args...)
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
