package sql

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
	mssql "github.com/microsoft/go-mssqldb"
	"github.com/microsoft/go-mssqldb/msdsn"
)

var defaultPorts = map[string]uint16{"postgres": 5432, "mysql": 3306, "sqlserver": 1433}

func (p Probe) connector(ctx context.Context) (driver.Connector, error) {
	u := url.URL{Scheme: p.Driver, User: url.User(p.User), Host: net.JoinHostPort(p.Host, fmt.Sprint(cmp.Or(p.Port, defaultPorts[p.Driver])))}
	dial := dialerFor(ctx)
	switch p.Driver {
	case "postgres":
		c, err := pgx.ParseConfig(u.String() + "?sslmode=disable&application_name=futago-monitor")
		if err != nil {
			return nil, err
		}
		c.Database, c.Password, c.TLSConfig, c.DialFunc = cmp.Or(p.Database, "postgres"), p.Password, p.TLS, dial.DialContext
		c.DefaultQueryExecMode = pgx.QueryExecModeExec
		c.BuildFrontend = func(r io.Reader, w io.Writer) *pgproto3.Frontend {
			f := pgproto3.NewFrontend(r, w)
			f.SetMaxBodyLen(maxBytes)
			return f
		}
		return stdlib.GetConnector(*c), nil
	case "mysql":
		c := mysql.NewConfig()
		c.Net, c.Addr, c.DBName, c.User, c.Passwd, c.TLS = "tcp", u.Host, p.Database, p.User, p.Password, p.TLS
		c.DialFunc, c.Logger = dial, &mysql.NopLogger{}
		return mysql.NewConnector(c)
	case "sqlserver":
		c, err := msdsn.Parse(u.String())
		c.Database, c.Password = p.Database, p.Password
		if p.TLS != nil {
			c.Encryption, c.TLSConfig = msdsn.EncryptionRequired, p.TLS.Clone()
			c.TLSConfig.DynamicRecordSizingDisabled = true // one TLS record for each TDS packet
		}
		connector := mssql.NewConnectorConfig(c)
		connector.Dialer = dial
		return connector, err
	}
	return nil, errors.ErrUnsupported
}

// rejected reports whether a server refused the password or the account.
func rejected(err error) bool {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok { // LDAP and PAM use the code of a missing rule in pg_hba.conf
		return e.Code == "28P01" || e.Code == "28000" && e.Routine == "auth_failed"
	}
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok { // denied, then the ways of being locked
		return slices.Contains([]uint16{1045, 1698, 3118, 3955, 4150, 4151}, e.Number)
	}
	e, _ := errors.AsType[mssql.Error](err) // untrusted domain, failed, locked, expired
	const noDatabase = 4060
	return slices.Contains([]int32{18452, 18456, 18486, 18487}, e.Number) && !slices.ContainsFunc(e.All, func(e mssql.Error) bool { return e.Number == noDatabase })
}

type dialer func(ctx context.Context, network, address string) (net.Conn, error)

func (d dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	return d(ctx, network, address)
}

// cancelGrace lets a driver cancel its query on the server before the connection is closed.
const cancelGrace = 500 * time.Millisecond

// dialerFor bounds the size and lifetime of connections, whatever the driver waits for.
func dialerFor(check context.Context) dialer {
	return func(ctx context.Context, _, address string) (net.Conn, error) {
		c, err := new(net.Dialer).DialContext(ctx, "tcp", address)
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
	n, err := c.Conn.Read(b)
	c.read += n
	return n, err
}

func (c *boundedConn) Close() error {
	c.stop()
	return c.Conn.Close()
}
