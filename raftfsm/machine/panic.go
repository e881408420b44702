package machine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/applyfault"
	"github.com/futago/futago/raftfsm/command"
)

// decidedSkip marks a skipped entry in the running hash.
const decidedSkip = 0xff

// Skip sets the entries to skip. Call it before the first Apply.
func (m *Machine) Skip(entries []applyfault.Entry) { m.skipped = entries }

// applyIsolating applies entries. After a panic it repeats them one by one, so that all
// members stop at the same entry however they grouped their transactions.
func (m *Machine) applyIsolating(ctx context.Context, entries []Entry) ([]Result, error) {
	results, err := m.applyRecovering(ctx, entries)
	if _, panicked := errors.AsType[*applyfault.PanicError](err); !panicked || len(entries) == 1 {
		return results, err
	}
	for i := range entries {
		one, err := m.applyRecovering(ctx, entries[i:i+1])
		results = append(results, one...)
		if err != nil {
			return results, err
		}
	}
	return results, nil
}

// applyRecovering turns a panic into an error that names the first entry.
func (m *Machine) applyRecovering(ctx context.Context, entries []Entry) (results []Result, err error) {
	defer func() {
		if p := recover(); p != nil {
			e := &entries[0]
			m.loaded = false
			m.log.Error("panic while applying the log", "first", e.Index, "entries", len(entries), "panic", p, "stack", string(debug.Stack()))
			err = &applyfault.PanicError{Entry: applyfault.Identify(e.Index, e.Data), What: describe(tryDecode(e.Data)), Value: fmt.Sprintf("%.300v", p)}
		}
	}()
	return m.applyTransaction(ctx, entries)
}

// tryDecode returns nil if the decoder fails or is what panics.
func tryDecode(data []byte) command.Entry {
	defer func() { _ = recover() }()
	if c, err := decodeEntry(data); err == nil {
		return c
	}
	return nil
}

func decodeEntry(data []byte) (command.Entry, error) {
	c, err := command.Decode(data)
	if err != nil {
		return nil, err
	}
	return unpack(c)
}

// describe is part of the running hash of a skipped entry.
func describe(c command.Entry) string {
	switch c := c.(type) {
	case *command.TrapBatch:
		return fmt.Sprintf("%d traps received by manager %s", len(c.Copies), c.Member)
	case packedEntry:
		return fmt.Sprintf("%d concurrent proposals", len(c.parts))
	case command.Proposal:
		return fmt.Sprintf("%v by %q", c.EntryType(), c.Header().By)
	default:
		return "undecodable"
	}
}

// skippedEntry replaces an entry that an operator chose to skip. The original may be nil.
type skippedEntry struct{ command.Entry }

func (m *Machine) decodeOrSkip(e *Entry) (command.Entry, error) {
	m.progress.Add(1)
	if slices.ContainsFunc(m.skipped, func(s applyfault.Entry) bool { return s.Index == e.Index && s == applyfault.Identify(e.Index, e.Data) }) {
		return skippedEntry{tryDecode(e.Data)}, nil
	}
	return decodeEntry(e.Data)
}

// skip records an event in place of an entry. It also stores a refusal or advances the
// spool mark, because the sender's retry would panic again.
func (t *transaction) skip(e *Entry, original command.Entry) (Result, error) {
	m := t.m
	m.buf = append(m.buf, decidedSkip)
	res := Result{Index: e.Index, Code: futago.CodeInternal, Message: fmt.Sprintf("log entry %d (%s) caused a panic and was skipped by futago recover", e.Index, describe(original))}
	if _, err := t.internal(time.Unix(0, m.applied.LogTime), futago.InternalField{Topic: "entry-skipped"}, futago.SeverityCritical, res.Message); err != nil {
		return res, err
	}
	if c, ok := original.(*command.TrapBatch); ok {
		slot, _ := c.Member.Slot() // checked by Decode
		s := &m.spools[slot]
		if applied, _, ok := s.accept(c); ok {
			s.mark.Seq, s.moved = s.mark.Seq+uint64(len(c.Copies)-applied), true
		}
	}
	for _, p := range proposalsOf(original) {
		if err := t.refuse(p.Header(), res); err != nil {
			return res, err
		}
	}
	return res, nil
}

// refuse stores the result of a skipped proposal, unless it has one.
func (t *transaction) refuse(meta *command.Meta, res Result) error {
	if _, found, err := t.stored(meta.ID); found || err != nil {
		return err
	}
	b, err := json.Marshal(res)
	if err != nil {
		return err
	}
	return t.tx.PutProposal(meta.ID, max(t.m.applied.LogTime, meta.At.UnixNano()), b)
}
