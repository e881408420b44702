package store

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

const classSwitch = "switch"

// keptSwitches is how many switches the history keeps, the newest ones.
const keptSwitches = 10_000

// switchColumns are those that parseDoc expects.
const switchColumns = "CAST(term AS TEXT), doc, sum"

func getSwitch(ctx context.Context, c *litedb.Conn, term uint64) (v futago.Switch, found bool, err error) {
	found, err = c.One(ctx, func(r litedb.Row) (err error) {
		v, err = parseDoc[futago.Switch](c.Path(), classSwitch, r)
		return err
	}, "SELECT "+switchColumns+" FROM switches WHERE term = ?", term)
	return v, found, err
}

// Switch returns the switch of a term; CodeNotFound when none is recorded.
func (s *Store) Switch(ctx context.Context, term uint64) (v futago.Switch, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		var found bool
		v, found, err = getSwitch(ctx, c, term)
		if err == nil && !found {
			return futago.Errorf(futago.CodeNotFound, "no switch is recorded for term %d", term).
				WithAction("list the recorded terms with futago why -n 100")
		}
		return err
	})
	return completeSwitch(v), err
}

// Switches returns at most limit switches, the newest first: those of terms
// below before, or the newest of all when before is 0.
func (s *Store) Switches(ctx context.Context, before uint64, limit int) (list []futago.Switch, err error) {
	where, args := "", []any{limit}
	if before > 0 {
		where, args = "WHERE term < ? ", []any{before, limit}
	}
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		list = nil
		return c.Query(ctx, func(r litedb.Row) error {
			v, err := parseDoc[futago.Switch](c.Path(), classSwitch, r)
			list = append(list, completeSwitch(v))
			return err
		}, "SELECT "+switchColumns+" FROM switches "+where+"ORDER BY term DESC LIMIT +?", args...)
	})
	return list, err
}

// Switch returns the switch of a term and whether there is one.
func (tx *Tx) Switch(term uint64) (futago.Switch, bool, error) {
	return getSwitch(context.Background(), tx.c, term)
}

// PutSwitch creates or replaces the switch of a term, and forgets the oldest
// ones beyond those that are kept.
func (tx *Tx) PutSwitch(v futago.Switch) error {
	doc, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("switch of term %d: %w", v.Term, err)
	}
	if _, err := tx.c.Exec("INSERT OR REPLACE INTO switches (term, doc, sum) VALUES (?, ?, ?)",
		v.Term, doc, docSum(classSwitch, strconv.FormatUint(v.Term, 10), doc)); err != nil {
		return err
	}
	_, err = tx.c.Exec("DELETE FROM switches WHERE term <= (SELECT term FROM switches ORDER BY term DESC LIMIT 1 OFFSET ?)", keptSwitches)
	return err
}
