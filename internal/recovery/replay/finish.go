package replay

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/customtrap"
	"github.com/futago/futago/internal/intake/forward"
	"github.com/futago/futago/internal/intake/snmptrap"
	"github.com/futago/futago/internal/intake/spool"
	"github.com/futago/futago/internal/intake/syslog"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
	"github.com/futago/futago/store"
)

// finish does on the copy what the manager would have done next: it applies the
// entries that the log has beyond the database, and takes in what waits in the
// spool.
func (h *History) finish(ctx context.Context, applied store.Applied, log *slog.Logger) error {
	m, err := machine.Open(ctx, h.store, machine.Options{Logger: log})
	if err != nil {
		return err
	}
	last := applied.Index
	changes := map[string]Change{}
	first, err := raftfsm.ReadLog(h.dir.Path(), min(h.Shared.Entry, applied.Index)+1, func(e machine.Entry) error {
		if e.Index > applied.Index {
			last = e.Index
			if _, err := m.Apply(ctx, []machine.Entry{e}); err != nil {
				return err
			}
		}
		if e.Index > h.Shared.Entry {
			return h.note(ctx, changes, e)
		}
		return ctx.Err()
	})
	switch {
	case futago.CodeOf(err) == futago.CodeCorrupt:
		h.problem(fmt.Sprintf("the log could not be read to its end: %v", err))
	case err != nil:
		return err
	case first > 0 && first <= h.Shared.Entry+1:
		h.Changes = changes
	}
	return h.drain(ctx, m, last, log)
}

// note keeps who changed what last, by an entry that is a change of settings.
func (h *History) note(ctx context.Context, changes map[string]Change, e machine.Entry) error {
	if in, err := command.Inspect(e.Data); err != nil || in.Type == command.TypeTrapBatch {
		return err
	}
	c, err := command.Decode(e.Data)
	if err != nil {
		return err
	}
	if pack, ok := c.(entry.Of[entry.Pack]); ok {
		for i, parts := 0, pack.Content().Parts; err == nil && i < len(parts); i++ {
			err = h.note(ctx, changes, machine.Entry{Data: parts[i]})
		}
		return err
	}
	p := c.(command.Proposal)
	refused, err := h.refused(ctx, p.Header().ID)
	if err != nil || refused {
		return err
	}
	for _, what := range changed(p) {
		changes[what] = Change{By: p.Header().By, At: p.Header().At}
	}
	return nil
}

// changed tells what a proposal is about, nothing when it is no change of settings.
func changed(p command.Proposal) (what []string) {
	switch p := p.(type) {
	case entry.Of[entry.Define]:
		what = changedObjects(p.Content().Records)
		for _, data := range p.Content().Parts {
			part, _ := command.Decode(data) // apply has accepted it
			if part, ok := part.(command.Proposal); ok {
				what = append(what, changed(part)...)
			}
		}
	case entry.Of[entry.WriteRecords]:
		return changedObjects(new(record.Batch(p.Content())))
	case *command.PutGroup:
		return []string{whatObject(kinds.Groups, p.Group.Name)}
	case *command.DeleteGroup:
		return []string{whatObject(kinds.Groups, p.Name)}
	case *command.PutTrigger:
		return []string{whatObject(kinds.Triggers, p.Trigger.Name)}
	case *command.DeleteTrigger:
		return []string{whatObject(kinds.Triggers, p.Name)}
	case *command.PutJobUnit:
		return []string{whatObject(kinds.JobUnits, string(p.Unit.ID))}
	case *command.DeleteJobUnit:
		return []string{whatObject(kinds.JobUnits, string(p.Unit))}
	case *command.PutJobQueue:
		return []string{whatObject(kinds.JobQueues, p.Queue.Name)}
	case *command.DeleteJobQueue:
		return []string{whatObject(kinds.JobQueues, p.Name)}
	case *command.PutCalendar:
		return []string{whatObject(kinds.Calendars, p.Calendar.Name)}
	case *command.DeleteCalendar:
		return []string{whatObject(kinds.Calendars, p.Name)}
	case *command.PutIntakeSettings:
		return []string{whatSettings}
	case *command.PutUser:
		return []string{whatUser + p.User.Name}
	case *command.DeleteUser:
		return []string{whatUser + p.Name}
	case *command.PutToken:
		return []string{whatToken + p.Token.ID}
	case *command.DeleteToken:
		return []string{whatToken + p.TokenID}
	case *command.PutAgent:
		return []string{whatAgent + p.Agent.ID}
	case *command.DeleteAgent:
		return []string{whatAgent + p.AgentID}
	case *command.PutMaintenance:
		return []string{whatMaintenance + string(p.Maintenance.Member)}
	case *command.EndMaintenance:
		return []string{whatMaintenance + string(p.Member)}
	case *command.PutRegistration:
		return []string{whatRegistration}
	case *command.ChangeRepository:
		for _, id := range p.Change.Remove {
			what = append(what, whatNode+string(id), whatScope+string(id))
		}
		for i := range p.Change.Nodes {
			what = append(what, whatNode+string(p.Change.Nodes[i].ID))
		}
		for i := range p.Change.Scopes {
			what = append(what, whatScope+string(p.Change.Scopes[i].ID))
		}
	}
	return what
}

// refused reports whether a proposal changed nothing, as long as that is known.
func (h *History) refused(ctx context.Context, id command.ID) (bool, error) {
	tx, err := h.store.Begin(ctx)
	if err != nil {
		return false, err
	}
	defer tx.Rollback()
	b, found, err := tx.Proposal(id) //nolint:contextcheck // a look into a transaction is short
	if err != nil || !found {
		return false, err
	}
	var r machine.Result
	err = json.Unmarshal(b, &r)
	return r.Code != "", err
}

// drainPatience is how long the spool may give nothing before it is given up.
const drainPatience = time.Minute

// drain takes in the records that the log never got, from a copy of the spool.
func (h *History) drain(ctx context.Context, m *machine.Machine, last uint64, log *slog.Logger) error {
	from, to := h.dir.Path("spool"), filepath.Join(h.work, "spool")
	if _, err := os.Stat(from); err != nil {
		return nil //nolint:nilerr // the third vote has none
	}
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		return err
	}
	report := func(_ context.Context, _ string, _ futago.Severity, message string) { h.problem(message) }
	sp, err := spool.Open(spool.Options{Dir: to, MaxBytes: 1 << 40, Logger: log, Report: report}) //nolint:contextcheck // closed below
	if err != nil {
		return err
	}
	defer sp.Close()
	snmp := snmptrap.New(snmptrap.Options{Open: h.dir.Keys().Open})
	custom := &customtrap.Decoder{}
	f := forward.New(forward.Options{
		Member: h.Member, Spool: sp, Settings: m.Settings, Logger: log, Report: report, InFlight: 1,
		Decoders: map[futago.Kind]forward.Decoder{
			futago.KindSyslog: syslog.Decode, futago.KindSNMPTrap: snmp.Decode, futago.KindCustomTrap: custom.Decode,
		},
		Submit: func(ctx context.Context, b *command.TrapBatch) forward.Pending {
			last++
			return apply(ctx, m, last, b)
		},
	})
	ctx, stop := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer stop()
	wg.Go(func() { _ = f.Run(ctx) }) // it ends with ctx
	for acked, since := sp.Acked(), time.Now(); sp.Acked() < sp.Last(); time.Sleep(5 * time.Millisecond) {
		switch now := sp.Acked(); {
		case ctx.Err() != nil:
			return ctx.Err()
		case now != acked:
			acked, since = now, time.Now()
		case time.Since(since) > drainPatience:
			return fmt.Errorf("import spool %s, record %d: %w", from, acked+1, f.Status().LastError)
		}
	}
	return nil
}

// applied is the outcome of a batch that was applied at once.
type applied struct {
	res command.BatchResult
	err error
}

func (a applied) Wait(context.Context) (command.BatchResult, error) { return a.res, a.err }

func apply(ctx context.Context, m *machine.Machine, index uint64, b *command.TrapBatch) forward.Pending {
	data, err := command.Encode(b)
	if err != nil {
		return applied{err: err}
	}
	res, err := m.Apply(ctx, []machine.Entry{{Index: index, Term: m.Applied().Term, Data: data}})
	if err != nil {
		return applied{err: err}
	}
	return applied{res: res[0].Batch}
}
