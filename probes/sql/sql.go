// Package sql checks that PostgreSQL, MySQL, MariaDB or SQL Server answers a query.
package sql

import (
	"context"
	"crypto/tls"

	"github.com/futago/futago/internal/monitoring/checks/sqlquery"
	"github.com/futago/futago/internal/private"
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
	q := sqlquery.Query{
		Driver: p.Driver, Host: p.Host, Port: p.Port, Database: p.Database, User: p.User, Password: p.Password, TLS: p.TLS, SQL: p.Query, Args: p.Args,
	}
	return q.Rows(ctx, note)
}
