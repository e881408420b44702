package machine

import (
	"github.com/futago/futago"
	"github.com/futago/futago/internal/entry"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/raftfsm/command"
)

// define applies several definitions atomically. They change only the database, so a
// savepoint undoes them.
func (t *transaction) define(e *Entry, meta *command.Meta, d entry.Define, res *Result) (refused *futago.Error, err error) {
	err = t.tx.Savepoint(private.Key{}, func() (keep bool, err error) {
		for i := 0; i < len(d.Parts) && refused == nil && err == nil; i++ {
			part, _ := command.Decode(d.Parts[i])
			switch p, _ := part.(command.Proposal); p.(type) {
			case *command.PutJobUnit, *command.PutTrigger, *command.PutGroup:
				*p.Header() = *meta
				refused, err = t.perform(e, p, res)
			default:
				refused = futago.Errorf(futago.CodeInvalid, "part %d is not a definition", i)
			}
		}
		return refused == nil && !d.DryRun, err
	})
	return refused, err
}
