// Package sqldrivers gives SQL checks their database drivers. It is separate because those
// would take the agent-only binary over its memory budget.
package sqldrivers

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strings"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/run/signin"
	"github.com/futago/futago/probes/sql"
)

// Query runs a check's query on a host.
func Query(ctx context.Context, c *monitoring.SQL, host string) (columns []string, rows [][]string, _ error) {
	p := sql.Probe{
		Driver: c.Driver, Host: host, Port: c.Port, Database: c.Database, User: c.User, Password: string(c.Password),
		Query: cmp.Or(c.Query, "SELECT 1 AS value"), Args: c.Args,
	}
	if c.TLS {
		p.TLS = c.Config(host)
	}
	listener := host
	if c.Port != 0 {
		listener = net.JoinHostPort(host, fmt.Sprint(c.Port))
	}
	attempt, err := signin.Begin(ctx, signin.Login{Protocol: c.Driver, User: c.User, Password: p.Password, Host: strings.TrimSuffix(listener+"/"+c.Database, "/")})
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = attempt.End(context.Canceled, false) }() // a driver's panic must not keep the turn
	return p.RowsNoting(ctx, private.Key{}, attempt.End)
}
