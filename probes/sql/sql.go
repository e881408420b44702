// Package sql checks that PostgreSQL, MySQL, MariaDB or SQL Server answers a query.
package sql

import (
	"context"
	"crypto/tls"

	"github.com/futago/futago/internal/monitoring/checks/sqlquery"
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
	q := sqlquery.Query{
		Driver: p.Driver, Host: p.Host, Port: p.Port, Database: p.Database, User: p.User, Password: p.Password, TLS: p.TLS, SQL: p.Query, Args: p.Args,
	}
	_, _, err := q.Rows(ctx, func(err error, _ bool) error { return err })
	return err
}
