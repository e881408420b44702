package checks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/compiled"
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
		columns, rows, err := QuerySQL(ctx, c, host)
		if c.FirstValue && len(columns) > 0 && len(rows) > 0 {
			columns, rows = []string{"value"}, [][]string{rows[0][:1]}
		}
		key := slices.IndexFunc(columns, func(name string) bool { return name != "" && name == c.Key })
		switch {
		case err != nil:
			return monitoring.Failure(err)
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
