package logtail

import (
	"cmp"
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/compiled"
)

// The position in the journal is that of its last record, and not of the last one that the monitor selects.
// Otherwise the rotation of a quiet unit's old record would look like a loss.

const (
	// previewRecords is how many of the latest records a test searches.
	previewRecords = "200"
	maxUnit        = 256
	// unitsLife is how long the members of a unit are not read again.
	unitsLife = time.Minute
	// noUnit keeps a filter from being empty. journalctl refuses one whose patterns match no unit that has logged.
	noUnit = "futago-no-such-unit.service"
)

var errNoJournal = errors.New("the journal is empty, or the agent's user may not read it; add that user to the group systemd-journal")

// readJournal is [Reader.Read] for the journal.
func (r *Reader) readJournal(ctx context.Context, before State, now time.Time) (Batch, error) {
	b := Batch{State: before}
	end, err := journalEnd(ctx)
	if err != nil {
		return b, err
	}
	if b.Files, err = r.countUnit(ctx); err != nil {
		return b, err
	}
	from, reached := journalCursor(before.Journal), end
	if from != end && (from != "" || r.log.FromStart) {
		reached, err = r.readBetween(ctx, from, end, &b)
	}
	if reached != from {
		b.State = State{Changed: now, Epoch: before.Epoch, Journal: string(reached)}
	}
	return b, err
}

// journalEnd returns the position of the last record.
func journalEnd(ctx context.Context) (journalCursor, error) {
	if os.Geteuid() != 0 { // without the right, journalctl would show that user's own records, and succeed
		system, err := firstCursor(ctx, "--system", "--lines=1")
		if system == "" {
			return "", errors.Join(errNoJournal, err)
		}
	}
	end, err := firstCursor(ctx, "--lines=1")
	if end == "" {
		return "", cmp.Or(err, errNoJournal)
	}
	return end, nil
}

func firstCursor(ctx context.Context, args ...string) (first journalCursor, _ error) {
	err := journalctl(ctx, func(e journalEntry) bool {
		first = e.cursor()
		return false
	}, args...)
	return first, err
}

// countUnit returns 0 while the host lacks the monitor's unit, so that a misspelt name is not taken for a quiet unit.
// It also finds the unit's primary name and its members, which journalctl does not.
func (r *Reader) countUnit(ctx context.Context) (int, error) {
	name := r.log.Journal.Unit
	isOneUnit := name != "" && !strings.ContainsAny(name, "*?")
	if !isOneUnit || r.show == nil || time.Since(r.unitsRead) < unitsLife {
		return 1, nil
	}
	family, err := unitgraph.Read(ctx, r.show, name)
	if err != nil || family.Main["LoadState"] == "not-found" {
		if r.units != nil { // a removed unit still has records
			return 1, nil
		}
		return 0, err
	}
	r.units, r.unitsRead = nil, time.Now()
	for _, u := range family.Services() {
		r.units = append(r.units, u.Name())
	}
	return 1, nil
}

// readBetween adds the records after one position and up to another to a batch. It returns the position that it has reached, also with an error.
func (r *Reader) readBetween(ctx context.Context, from, end journalCursor, b *Batch) (reached journalCursor, _ error) {
	args, rotated := r.journalFilter(), false
	if from != "" {
		// With a filter, --after-cursor skips the first match before systemd 255.
		seek := "--cursor=" + string(from)
		next, err := firstCursor(ctx, seek)
		if err != nil {
			return from, err
		}
		gap, known := from.distance(next)
		args, rotated = append(args, seek), next != from && (!known || gap != 1)
	}
	reached, search := from, compiled.NewSearch(ctx)
	err := journalctl(ctx, func(e journalEntry) bool {
		if e.cursor() == from {
			return true
		}
		if beyond, known := end.distance(e.cursor()); known && beyond > 0 {
			return false
		}
		r.addRecord(search, e, b)
		if search.Err() == nil {
			reached = e.cursor()
		}
		b.More = b.full() || search.Err() != nil
		return !b.More
	}, args...)
	b.More = b.More || ctx.Err() != nil
	if err == nil && !b.More {
		reached = end
	}
	b.Rotated = rotated && reached != from
	return reached, cmp.Or(search.Err(), err)
}

func (r *Reader) journalFilter() (args []string) {
	if unit := r.log.Journal.Unit; unit != "" {
		for _, name := range append([]string{unit, noUnit}, r.units...) {
			args = append(args, "--unit="+name)
		}
	}
	if priority := r.log.Journal.Priority; priority != "" {
		args = append(args, "--priority="+priority)
	}
	return args
}

// addRecord adds a record to a batch if the patterns select it.
func (r *Reader) addRecord(search *compiled.Search, e journalEntry, b *Batch) {
	text := r.decode([]byte(e["MESSAGE"]), narrow)
	wanted := text != "" && (r.match == nil || search.Match(r.match, text)) && (r.ignore == nil || !search.Match(r.ignore, text))
	if !wanted || search.Err() != nil {
		return
	}
	line := monitoring.Line{File: monitoring.OneLine(e.unit(), maxUnit), Text: monitoring.Clip(text, monitoring.MaxLineBytes), At: e.time()}
	line.Truncated = len(line.Text) < len(text)
	if priority, err := strconv.ParseUint(e["PRIORITY"], 10, 3); err == nil {
		line.Severity = futago.Severity(priority).String()
	}
	b.Lines = append(b.Lines, line)
	b.cost += len(`\u0000`) * (len(line.Text) + len(line.File))
}

// previewJournal returns the last of the latest records that the monitor selects.
func (r *Reader) previewJournal(ctx context.Context) (b Batch, err error) {
	if _, err := journalEnd(ctx); err != nil {
		return b, err
	}
	if b.Files, err = r.countUnit(ctx); err != nil {
		return b, err
	}
	search := compiled.NewSearch(ctx)
	err = journalctl(ctx, func(e journalEntry) bool {
		r.addRecord(search, e, &b)
		return search.Err() == nil
	}, append(r.journalFilter(), "--lines="+previewRecords)...)
	return b, cmp.Or(search.Err(), err)
}
