package sqlquery

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/stdlib"
)

// Driver connects to one kind of database.
type Driver struct {
	Port uint16
	// Connector gets the server and the user as a URL.
	Connector func(q Query, server url.URL, dial Dialer) (driver.Connector, error)
	// Rejected reports whether a server refused the password or the account.
	Rejected func(error) bool
}

// Drivers are by name. Only package initialisers add to them.
var Drivers = map[string]Driver{
	"postgres": {5432, postgresConnector, postgresRejected},
	"mysql":    {3306, mysqlConnector, mysqlRejected},
}

func (p Query) connector(ctx context.Context) (driver.Connector, error) {
	d, known := Drivers[p.Driver]
	if !known {
		return nil, errors.ErrUnsupported
	}
	server := url.URL{Scheme: p.Driver, User: url.User(p.User), Host: net.JoinHostPort(p.Host, fmt.Sprint(cmp.Or(p.Port, d.Port)))}
	return d.Connector(p, server, dialerFor(ctx, p.Socket))
}

func postgresConnector(q Query, server url.URL, dial Dialer) (driver.Connector, error) {
	c, err := pgx.ParseConfig(server.String() + "?sslmode=disable&application_name=futago-monitor")
	if err != nil {
		return nil, err
	}
	c.Database, c.Password, c.TLSConfig, c.DialFunc = cmp.Or(q.Database, "postgres"), q.Password, q.TLS, dial.DialContext
	c.DefaultQueryExecMode = pgx.QueryExecModeExec
	c.BuildFrontend = func(r io.Reader, w io.Writer) *pgproto3.Frontend {
		*q.reply = firstReply{from: r}
		f := pgproto3.NewFrontend(q.reply, w)
		f.SetMaxBodyLen(maxBytes)
		return f
	}
	return stdlib.GetConnector(*c), nil
}

// postgresRejected also knows LDAP and PAM, which use the code of a missing rule in pg_hba.conf.
func postgresRejected(err error) bool {
	e, ok := errors.AsType[*pgconn.PgError](err)
	return ok && (e.Code == "28P01" || e.Code == "28000" && e.Routine == "auth_failed")
}

func mysqlConnector(q Query, server url.URL, dial Dialer) (driver.Connector, error) {
	c := mysql.NewConfig()
	c.Net, c.Addr, c.DBName, c.User, c.Passwd, c.TLS = "tcp", server.Host, q.Database, q.User, q.Password, q.TLS
	if q.Socket != "" { // MySQL authenticates differently there
		c.Net, c.Addr = "unix", q.Socket
	}
	c.AllowFallbackToPlaintext = q.triesTLS
	c.DialFunc, c.Logger = dial, &mysql.NopLogger{}
	return mysql.NewConnector(c)
}

// mysqlRejected knows the codes for denied, and then the ways of being locked.
func mysqlRejected(err error) bool {
	e, ok := errors.AsType[*mysql.MySQLError](err)
	return ok && slices.Contains([]uint16{1045, 1698, 3118, 3955, 4150, 4151}, e.Number)
}

// RefusesAccount reports whether a server that runs has refused only this account or its host, without finding its password wrong.
func RefusesAccount(err error) bool {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		const noRule, noPrivilege, tooMany = "28000", "42501", "53300"
		return e.Code == noRule || e.Code == noPrivilege || e.Code == tooMany && e.Routine == "InitializeSessionUserId"
	}
	const noDatabase, hostBlocked, hostUnknown, tooManyOfUser, limitOfUser = 1044, 1129, 1130, 1203, 1226
	const mustSetPassword, passwordExpired = 1820, 1862
	e, ok := errors.AsType[*mysql.MySQLError](err)
	return ok && slices.Contains([]uint16{noDatabase, hostBlocked, hostUnknown, tooManyOfUser, limitOfUser, mustSetPassword, passwordExpired}, e.Number)
}

// Reply returns the message with which PostgreSQL, MariaDB or MySQL has answered, or "".
func Reply(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Message
	}
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
		return e.Message
	}
	return ""
}

// Dialer opens a driver's connections.
type Dialer func(ctx context.Context, network, address string) (net.Conn, error)

// DialContext calls the function.
func (d Dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	return d(ctx, network, address)
}

// cancelGrace lets a driver cancel its query on the server before the connection is closed.
const cancelGrace = 500 * time.Millisecond

// dialerFor bounds the size and lifetime of connections, whatever the driver waits for.
func dialerFor(check context.Context, socket string) Dialer {
	return func(ctx context.Context, _, address string) (net.Conn, error) {
		network := "tcp"
		if socket != "" {
			network, address = "unix", socket
		}
		c, err := new(net.Dialer).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		stop := context.AfterFunc(check, func() { time.AfterFunc(cancelGrace, func() { _ = c.Close() }) })
		return &boundedConn{Conn: c, stop: stop}, nil
	}
}

type boundedConn struct {
	net.Conn
	stop func() bool
	read int
}

func (c *boundedConn) Read(b []byte) (int, error) {
	if c.read > maxBytes {
		return 0, fmt.Errorf("the result exceeds %d bytes", maxBytes)
	}
	n, err := c.Conn.Read(b[:min(len(b), maxBytes+1-c.read)])
	c.read += n
	return n, err
}

func (c *boundedConn) Close() error {
	c.stop()
	return c.Conn.Close()
}
