package checks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/checks/sqlquery"
	"github.com/futago/futago/internal/run/signin"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/probes/network"
)

// sqlCheck is the check of one server.
type sqlCheck struct {
	sqlRows
	host string
	// isOwn says that the server runs on the host that checks it.
	isOwn bool
}

func newSQL(c *monitoring.SQL, n *futago.Node, isOwn bool) monitoring.Checker {
	if _, linked := sqlquery.Drivers[c.Driver]; !linked {
		return monitoring.Constant(errors.New("the agent-only program has no driver for SQL Server; install the full futago there"))
	}
	rows := sqlRows{SQL: c, expect: c.Expect.Regexp(), required: map[string]*compiled.Pattern{}}
	for column, p := range c.Require {
		rows.required[column] = p.Regexp()
	}
	return sqlCheck{rows, cmp.Or(c.Host, monitoring.Address(n)), isOwn}.check
}

// OwnSQL returns the checker of an agent for a database on its own host.
func OwnSQL(c *monitoring.SQL, n *futago.Node) monitoring.Checker { return newSQL(c, n, true) }

func (c sqlCheck) check(ctx context.Context) monitoring.Result {
	start := time.Now()
	columns, table, why, err := c.query(ctx)
	switch {
	case err == nil:
		return c.result(compiled.NewSearch(ctx), columns, table)
	case why == monitoring.Denied && c.isOwn:
		return c.rejection(err)
	case why == monitoring.Unreached && sqlquery.RefusesAccount(err):
		item := monitoring.Item{Outcome: monitoring.Degraded, SignIn: monitoring.Denied, Detail: err.Error()}
		refusal := alertfact.AccountRefused.New(c.Driver, c.User, monitoring.OneLine(sqlquery.Reply(err), maxCell))
		return monitoring.Result{item.Saying(fact.All(refusal, c.missingRule(err)))}
	}
	server := c.Driver + " at " + cmp.Or(c.Socket, c.host)
	r := serverFailure(server, time.Since(start), err).WithoutSession(why)
	reply := sqlquery.Reply(err)
	if why == monitoring.Unreached && reply != "" {
		r[0].Detail = r[0].Message
		r[0] = r[0].Saying(alertfact.ClientRefused.New(server, reply))
	}
	return r
}

// rejection gives a rejected account one result, whether the password has just been tried or rests.
func (c sqlCheck) rejection(err error) monitoring.Result {
	item := monitoring.Item{Outcome: monitoring.NoData, SignIn: monitoring.Denied, Detail: err.Error()}
	if resting, ok := errors.AsType[*signin.Error](err); ok && resting.Skipped {
		err = resting.Rejection
	}
	reason := monitoring.OneLine(sqlquery.Reply(err), maxCell)
	return monitoring.Result{item.Saying(fact.All(alertfact.SignInRejected.New(c.Driver, c.User, reason), c.missingRule(err)))}
}

// missingRule returns the line that pg_hba.conf lacks, or nil. Its method md5 also accepts a password that is stored for SCRAM.
func (c sqlCheck) missingRule(err error) *futago.Fact {
	if !c.isOwn || !sqlquery.NeedsRule(err) {
		return nil
	}
	database := cmp.Or(c.Database, "postgres")
	if c.Socket != "" {
		return alertfact.NeedsHBALine.New(fmt.Sprintf("local %s %s md5", database, c.User))
	}
	return alertfact.NeedsHBALine.New(fmt.Sprintf("host %s %s samehost md5", database, c.User))
}

// query also says why it has not got a session, if so.
func (c sqlCheck) query(ctx context.Context) (columns []string, rows [][]string, why monitoring.SignInFailure, _ error) {
	q := sqlquery.Query{
		Driver: c.Driver, Host: c.host, Port: c.Port, Socket: c.Socket, Database: c.Database, User: c.User, Password: string(c.Password),
		SQL: cmp.Or(c.Query, "SELECT 1 AS value"), Args: c.Args,
	}
	if c.TLS {
		q.TLS = c.Config(c.host)
	}
	listener := c.host
	if c.Port != 0 {
		listener = net.JoinHostPort(c.host, fmt.Sprint(c.Port))
	}
	attempt, err := signin.Begin(ctx, signin.Login{Protocol: c.Driver, User: c.User, Password: q.Password, Host: strings.TrimSuffix(listener+"/"+c.Database, "/")})
	if _, rests := errors.AsType[*signin.Error](err); rests {
		if outage := answers(ctx, q); outage != nil {
			return nil, nil, monitoring.Unreached, futago.Errorf(futago.CodeUnavailable, "cannot connect to %s at %s", c.Driver, cmp.Or(c.Socket, c.host)).Wrap(outage)
		}
		return nil, nil, monitoring.Denied, err
	} else if err != nil {
		return nil, nil, monitoring.Unreached, err
	}
	defer func() { _ = attempt.End(context.Canceled, false) }() // a driver's panic must not keep the turn
	columns, rows, err = q.Rows(ctx, func(err error, rejected bool) error {
		if rejected {
			why = monitoring.Denied
		} else if err != nil {
			why = monitoring.Unreached
		}
		if c.isOwn && sqlquery.MethodOf(err) != sqlquery.MayAskDirectory {
			attempt.LocksNothing()
		}
		return attempt.End(err, rejected)
	})
	return columns, rows, why, err
}

// sqlRows turns the rows of a query into items.
type sqlRows struct {
	*monitoring.SQL
	expect   *compiled.Pattern
	required map[string]*compiled.Pattern
}

func (c sqlRows) result(search *compiled.Search, columns []string, rows [][]string) (r monitoring.Result) {
	if c.FirstValue && len(columns) > 0 && len(rows) > 0 {
		columns, rows = []string{"value"}, [][]string{rows[0][:1]}
	}
	named := slices.Concat([]string{c.Key}, slices.Sorted(maps.Values(c.Metrics)), slices.Sorted(maps.Keys(c.Require)))
	columns = withNames(columns, named)
	for _, name := range named {
		if name != "" && !slices.Contains(columns, name) {
			return monitoring.Unknown(fmt.Sprintf("the query has no column %q, only %q", name, columns))
		}
	}
	if c.Key == "" && (len(rows) != 1 || len(columns) == 0) {
		return monitoring.Unknown(fmt.Sprintf("the query returned %d rows of %d columns; without key it must return one row", len(rows), len(columns)))
	}
	for _, row := range rows {
		r = append(r, c.item(search, columns, row))
	}
	return r.Searched(search)
}

func (c sqlRows) item(search *compiled.Search, columns, row []string) (item monitoring.Item) {
	if len(c.Metrics) == 0 || c.expect != nil {
		item = textItem(search, row[len(row)-1], c.expect)
	}
	key := slices.IndexFunc(columns, func(name string) bool { return name != "" && name == c.Key })
	var differing []*futago.Fact
	for i, cell := range row {
		if p := c.required[columns[i]]; p != nil && !search.Match(p, cell) {
			differing = append(differing, alertfact.ColumnDiffers.New(columns[i], monitoring.OneLine(cmp.Or(cell, "NULL"), maxCell)))
		}
		metric := c.metricOf(columns[i])
		v, numeric := monitoring.ParseNumber(cmp.Or(sqlBooleans[cell], cell))
		switch {
		case i == key:
			item.Key = cmp.Or(cell, "NULL")
		case metric == "":
		case numeric:
			item = item.With(metric, v)
		case slices.Contains(columns[:i], columns[i]) || slices.Contains(columns[i+1:], columns[i]):
			item.Incomplete = append(item.Incomplete, metric)
		}
	}
	if differing == nil {
		return item
	}
	item.Outcome, item.Author = monitoring.Failed, monitoring.ByFutago
	replica := replicaStatusOf(columns, row)
	item.Paused = replica.paused() && len(differing) == 1
	return item.Saying(fact.All(append(differing, replica.lastErrors()...)...))
}

// maxCell is how much of a value a message shows.
const maxCell = 200

var sqlBooleans = map[string]string{"true": "1", "false": "0"}

// metricOf returns "" for a column that is no metric.
func (c sqlRows) metricOf(column string) string {
	if len(c.Metrics) == 0 {
		return cmp.Or(column, "value")
	}
	for _, metric := range slices.Sorted(maps.Keys(c.Metrics)) {
		if c.Metrics[metric] == column {
			return metric
		}
	}
	return ""
}

// serverFailure says in one sentence why a server cannot be reached, and keeps the driver's chain of errors as the detail.
func serverFailure(server string, took time.Duration, err error) monitoring.Result {
	r := monitoring.Failure(err)
	dial, failed := errors.AsType[*net.OpError](err)
	undialled := failed && dial.Op == "dial"
	switch {
	case r[0].Outcome != monitoring.Failed:
		return r
	case errors.Is(err, context.DeadlineExceeded), undialled && dial.Timeout():
		err = network.Silent(server, took)
	case !undialled:
		return r
	case errors.Is(err, syscall.ECONNREFUSED), errors.Is(err, syscall.ENOENT): // a server removes its socket when it stops
		err = network.Refused(server)
	default:
		err = network.Unreachable(server, dial)
	}
	summary := monitoring.Failure(err)
	summary[0].Detail = r[0].Message
	return summary
}
