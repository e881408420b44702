package checks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/futago/futago/internal/monitoring/checks/mysqlgreeting"
	"github.com/futago/futago/internal/monitoring/checks/sqlquery"
)

// maxGreeting bounds the first message of PostgreSQL.
const maxGreeting = 16 << 10

// answers finds out whether the server of a query answers, without using the account.
func answers(ctx context.Context, q sqlquery.Query) error {
	network, address := "tcp", net.JoinHostPort(q.Host, fmt.Sprint(cmp.Or(q.Port, sqlquery.Drivers[q.Driver].Port)))
	if q.Socket != "" {
		network, address = "unix", q.Socket
	}
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	switch q.Driver {
	case "postgres":
		err = greetPostgres(conn)
	case "mysql":
		_, err = mysqlgreeting.Leave(conn)
	default:
		err = greetSQLServer(conn)
	}
	if err != nil {
		return cmp.Or(ctx.Err(), err)
	}
	return nil
}

// greetPostgres begins a session for an account that does not exist, and leaves when it is asked for a password.
func greetPostgres(conn net.Conn) error {
	client := pgproto3.NewFrontend(conn, conn)
	client.SetMaxBodyLen(maxGreeting)
	client.Send(&pgproto3.StartupMessage{
		ProtocolVersion: pgproto3.ProtocolVersionNumber, Parameters: map[string]string{"user": mysqlgreeting.User, "database": "postgres"},
	})
	if err := client.Flush(); err != nil {
		return err
	}
	reply, err := client.Receive()
	const invalidAuthorization = "28" // a class of SQL states
	if refusal, refused := reply.(*pgproto3.ErrorResponse); refused && !strings.HasPrefix(refusal.Code, invalidAuthorization) {
		return pgconn.ErrorResponseToPgError(refusal)
	}
	return err
}

// greetSQLServer sends the PRELOGIN message of MS-TDS with only a version. A server that closes the connection has answered too.
func greetSQLServer(conn net.Conn) error {
	const header, options, version = "\x12\x01\x00\x14\x00\x00\x01\x00", "\x00\x00\x06\x00\x06\xff", "\x00\x00\x00\x00\x00\x00"
	if _, err := io.WriteString(conn, header+options+version); err != nil {
		return err
	}
	if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		return err
	}
	return nil
}
