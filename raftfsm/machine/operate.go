package machine

import (
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

// recordSwitch keeps one switch for each term: Raft gives a term one leader.
func (t *transaction) recordSwitch(p *command.RecordSwitch) (refused *futago.Error, err error) {
	s := p.Switch
	if s.Term == 0 || !s.To.Valid() {
		return futago.Errorf(futago.CodeInvalid, "a switch to member %q in term %d", s.To, s.Term), nil
	}
	old, found, err := t.tx.Switch(s.Term)
	if err != nil {
		return nil, err
	}
	if found {
		if old.To != s.To {
			return futago.Errorf(futago.CodeConflict, "term %d was won by member %s, not by %s", s.Term, old.To, s.To), nil
		}
		s = old.Amend(s)
	}
	return nil, t.tx.PutSwitch(s)
}

// putMaintenance judges by the proposer's clock, which stands in the entry.
func (t *transaction) putMaintenance(p *command.PutMaintenance) (refused *futago.Error, err error) {
	m := p.Maintenance
	other := m.Member.Peer()
	if other == "" || !m.Active(p.At) {
		return futago.Errorf(futago.CodeInvalid, "maintenance of member %q until %s", m.Member, m.Until.Format(time.RFC3339)), nil
	}
	if o, found, err := t.tx.Maintenance(other); err != nil {
		return nil, err
	} else if found && o.Active(p.At) {
		return futago.Errorf(futago.CodeConflict, "%s", o).WithAction("one of the two must be there to lead: end that first (futago maintenance off --member %s)", other), nil
	}
	return nil, t.tx.PutMaintenance(m)
}

func (t *transaction) endMaintenance(p *command.EndMaintenance) (refused *futago.Error, err error) {
	m, found, err := t.tx.Maintenance(p.Member)
	if err != nil {
		return nil, err
	}
	if !found || !m.Active(p.At) {
		return futago.Errorf(futago.CodeNotFound, "manager %s is not in maintenance", p.Member), nil
	}
	_, err = t.tx.DeleteMaintenance(p.Member)
	return nil, err
}
