package machine

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/raftfsm/command"
)

// packable leaves out whatever takes its number or revision from the log index, as a job session does.
var packable = []command.Type{
	command.TypePutToken, command.TypePutAgent, command.TypeReport, command.TypeOrderRuns, command.TypeStartRun, command.TypeEndRun,
}

// Packable reports whether proposals of a type may share an entry.
func Packable(t command.Type) bool { return slices.Contains(packable, t) }

// packedEntry is an [entry.Pack] with its parts decoded.
type packedEntry struct {
	command.Entry
	data  [][]byte
	parts []command.Proposal
}

// unpack returns any other entry as it is.
func unpack(c command.Entry) (command.Entry, error) {
	pack, ok := c.(entry.Of[entry.Pack])
	if !ok {
		return c, nil
	}
	out := packedEntry{Entry: c, data: pack.Content().Parts}
	for _, data := range out.data {
		part, err := command.Decode(data)
		if err != nil {
			return nil, err
		}
		p, ok := part.(command.Proposal)
		if !ok || !slices.Contains(packable, part.EntryType()) {
			return nil, futago.Errorf(futago.CodeCorrupt, "a pack contains a %v", part.EntryType())
		}
		out.parts = append(out.parts, p)
	}
	return out, nil
}

// pack applies the parts in their order. They share the entry's index, hash and milestone.
func (t *transaction) pack(e *Entry, c packedEntry) (Result, error) {
	results := make([]Result, len(c.parts))
	for i, p := range c.parts {
		err := t.logTime(e.Term, p.Header().At.UnixNano())
		if err == nil {
			results[i], err = t.proposal(&Entry{Index: e.Index, Term: e.Term, Data: c.data[i]}, p)
		}
		if err != nil {
			return Result{}, err
		}
	}
	return Result{Index: e.Index, parts: &results}, nil
}

// Part returns the result of one proposal of a pack.
func (r Result) Part(i int) Result {
	switch {
	case r.parts != nil:
		return (*r.parts)[i]
	case r.Code == "":
		return Result{Index: r.Index, Code: futago.CodeUnknown, Message: "this was applied before"}
	default: // the whole pack was skipped
		return r
	}
}

// proposalsOf returns an entry's own proposal, or those of a pack.
func proposalsOf(c command.Entry) []command.Proposal {
	switch c := c.(type) {
	case packedEntry:
		return c.parts
	case command.Proposal:
		return []command.Proposal{c}
	default:
		return nil
	}
}
