package checks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/probes/network"
)

// QuerySQL is set at startup by the programs that link the database drivers.
var QuerySQL func(ctx context.Context, c *monitoring.SQL, host string) (columns []string, rows [][]string, _ error)

func newSQL(c *monitoring.SQL, n *futago.Node) monitoring.Checker {
	if QuerySQL == nil {
		return monitoring.Constant(errors.New("the relay's agent-only binary has no SQL drivers; install the full futago there"))
	}
	host := cmp.Or(c.Host, monitoring.Address(n))
	expect, booleans := c.Expect.Regexp(), map[string]string{"true": "1", "false": "0"}
	return func(ctx context.Context) (r monitoring.Result) {
		start := time.Now()
		columns, rows, err := QuerySQL(ctx, c, host)
		if c.FirstValue && len(columns) > 0 && len(rows) > 0 {
			columns, rows = []string{"value"}, [][]string{rows[0][:1]}
		}
		key := slices.IndexFunc(columns, func(name string) bool { return name != "" && name == c.Key })
		switch {
		case err != nil:
			return sqlFailure(c.Driver+" at "+host, time.Since(start), err)
		case c.Key != "" && key < 0:
			return monitoring.Unknown(fmt.Sprintf("the query has no column %q, only %q", c.Key, columns))
		case key < 0 && (len(rows) != 1 || len(columns) == 0):
			return monitoring.Unknown(fmt.Sprintf("the query returned %d rows of %d columns; without key it must return one row", len(rows), len(columns)))
		}
		search := compiled.NewSearch(ctx)
		for _, row := range rows {
			item := textItem(search, row[len(row)-1], expect)
			for i, cell := range row {
				if v, numeric := monitoring.ParseNumber(cmp.Or(booleans[cell], cell)); i == key {
					item.Key = cmp.Or(cell, "NULL")
				} else if numeric {
					item = item.With(cmp.Or(columns[i], "value"), v)
				} else if slices.Contains(columns[:i], columns[i]) || slices.Contains(columns[i+1:], columns[i]) {
					item.Incomplete = append(item.Incomplete, cmp.Or(columns[i], "value"))
				}
			}
			r = append(r, item)
		}
		return r.Searched(search)
	}
}

// sqlFailure says in one sentence why a server cannot be reached, and keeps the driver's chain of errors as the detail.
func sqlFailure(server string, took time.Duration, err error) monitoring.Result {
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
	case errors.Is(err, syscall.ECONNREFUSED):
		err = network.Refused(server)
	default:
		err = network.Unreachable(server, dial)
	}
	r[0].Message, r[0].Detail = err.Error(), r[0].Message
	return r
}
