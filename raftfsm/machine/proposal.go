package machine

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// selfEvident reports whether the state itself shows that a proposal comes again. With
// starts and ends of runs, and with the time, it does. They come by hundreds a second:
// nothing is kept for each.
func selfEvident(p command.Proposal) bool {
	switch p := p.(type) {
	case entry.Of[entry.WriteRecords]:
		return p.Content().Sequence != record.Configuration
	case *command.StartRun, *command.EndRun, *command.AdvanceJobs, *command.PassEvents, entry.Of[entry.Expire], entry.Of[entry.WriteSamples]:
		return true
	default:
		return false
	}
}

func hasBatch(p command.Proposal) bool {
	d, define := p.(entry.Of[entry.Define])
	return p.EntryType() == entry.TypeWriteRecords || define && d.Content().Records != nil
}

// proposal applies an entry that has an id: once, however often it comes.
func (t *transaction) proposal(e *Entry, p command.Proposal) (Result, error) {
	m, id := t.m, p.Header().ID
	evident := selfEvident(p)
	if !evident {
		res, found, err := t.stored(id)
		if err != nil {
			return Result{}, err
		}
		if found {
			m.buf = append(append(m.buf, decidedRepeat), id[:]...)
			return res, nil
		}
	}
	res := Result{Index: e.Index}
	refused, err := t.perform(e, p, &res)
	if err != nil {
		return Result{}, err
	}
	if refused != nil {
		res.Code, res.Message, res.Action = refused.Code, refused.Message, refused.Action
	}
	m.buf = append(m.buf, decidedProposal, byte(p.EntryType()))
	m.buf = appendBytes(m.buf, []byte(res.Code))
	if res.Code == "" {
		m.buf = appendBytes(m.buf, e.Data)
	}
	if claim := p.Header().Claim; claim != nil && refused == nil {
		if err := t.tx.PutClaim(claim, m.applied.LogTime); err != nil {
			return Result{}, err
		}
	}
	// A refused batch is planned again under the same ID.
	if evident || refused != nil && hasBatch(p) {
		return res, nil
	}
	b, err := json.Marshal(res)
	if err != nil {
		return Result{}, fmt.Errorf("result of proposal %s: %w", id, err)
	}
	return res, t.tx.PutProposal(id, m.applied.LogTime, b)
}

// perform carries a proposal out, or refuses it and changes nothing.
func (t *transaction) perform(e *Entry, p command.Proposal, res *Result) (refused *futago.Error, err error) {
	meta := p.Header()
	t.touchClassOf(p)
	switch p := p.(type) {
	case entry.Of[entry.RaiseVersion]:
		return nil, t.raiseVersion(p.Content().To, meta.At)
	case entry.Of[entry.WriteRecords]:
		return t.writeRecords(meta, record.Batch(p.Content()))
	case entry.Of[entry.Expire]:
		return t.expire(p.Content())
	case entry.Of[entry.WriteSamples]:
		return t.writeSamples(meta, p.Content())
	case entry.Of[entry.LoseHistory]:
		return nil, t.loseHistory(e.Index, p.Content(), meta.At)
	case *command.PutIntakeSettings:
		return t.putSettings(p)
	case *command.PutUser:
		return t.putUser(p)
	case *command.DeleteUser:
		return t.deleteUser(p)
	case *command.PutToken:
		if p.Token.ID == "" {
			return futago.Errorf(futago.CodeInvalid, "a token needs an id"), nil
		}
		t.tokens = append(t.tokens, mirrored[futago.Token]{p.Token.ID, &p.Token})
		return nil, t.tx.PutToken(p.Token)
	case *command.DeleteToken:
		had, err := t.tx.DeleteToken(p.TokenID)
		if err == nil && !had {
			return futago.Errorf(futago.CodeNotFound, "token %q does not exist", p.TokenID), nil
		}
		t.tokens = append(t.tokens, mirrored[futago.Token]{id: p.TokenID})
		return nil, err
	case *command.Report:
		return t.report(p, res)
	case *command.RecordSwitch:
		return t.recordSwitch(p)
	case *command.PutMaintenance:
		return t.putMaintenance(p)
	case *command.EndMaintenance:
		return t.endMaintenance(p)
	case *command.Replay:
		return t.replay(p, res)
	case *command.OrderRuns, *command.StartRun, *command.EndRun, *command.StopRuns, *command.TidyRuns:
		return t.runs(p, res.Index)
	case *command.PutCalendar:
		return t.putCalendar(&p.Calendar)
	case *command.DeleteCalendar:
		return t.deleteCalendar(p.Name)
	case *command.ChangeRepository:
		return t.changeRepository(p, res.Index)
	case *command.PutRegistration:
		return t.putRegistration(p)
	case *command.PutJobUnit, *command.DeleteJobUnit:
		return t.units(p)
	case *command.StartSession, *command.OperateSession, *command.AdvanceJobs, *command.TidySessions, *command.PutJobQueue, *command.DeleteJobQueue:
		return t.sessions(p, res.Index)
	case entry.Of[entry.Define]:
		return t.define(e, meta, p.Content(), res)
	case *command.PutTrigger:
		return t.putTrigger(p, res.Index)
	case *command.DeleteTrigger:
		return t.deleteTrigger(p.Name)
	case *command.StepTrigger:
		return t.stepTrigger(p, res.Index)
	case *command.PassEvents:
		return nil, t.passEvents(p)
	case *command.PutGroup:
		return t.putGroup(p, res.Index)
	case *command.DeleteGroup:
		return t.deleteGroup(p.Name)
	case *command.StepGroup:
		return t.stepGroup(p, e.Term)
	case *command.StepGroupHost:
		return t.stepGroupHost(p, e.Term)
	case *command.PutAgent:
		return t.putAgent(p)
	case *command.DeleteAgent:
		return t.deleteAgent(p)
	default:
		return nil, fmt.Errorf("%v has no place in the state machine", p.EntryType())
	}
}

// Token returns an API token by its public id, and whether there is one.
func (m *Machine) Token(id string) (t futago.Token, found bool) { return m.tokens.get(id) }

// putSettings checks the revision alone. What settings may say is the
// proposer's business: a check that differs between versions would part the
// members.
func (t *transaction) putSettings(p *command.PutIntakeSettings) (refused *futago.Error, err error) {
	r := &t.m.rules
	if have := r.settings.Revision; p.Settings.Revision != have+1 {
		return futago.Errorf(futago.CodeConflict, "the intake settings are at revision %d, and revision %d cannot follow it", have, p.Settings.Revision).
			WithAction("read them again and repeat the change"), nil
	}
	if err := t.tx.PutSettings(p.Settings); err != nil {
		return nil, err
	}
	r.reset(&p.Settings)
	return nil, nil
}

func (t *transaction) putUser(p *command.PutUser) (refused *futago.Error, err error) {
	u := &p.User
	if u.Name == "" {
		return futago.Errorf(futago.CodeInvalid, "a user needs a name"), nil
	}
	old, exists, err := t.tx.User(u.Name)
	if err != nil {
		return nil, err
	}
	switch {
	case exists && p.Create:
		return futago.Errorf(futago.CodeConflict, "user %q exists already", u.Name), nil
	case !exists && !p.Create:
		return futago.Errorf(futago.CodeNotFound, "user %q does not exist", u.Name), nil
	case exists:
		u.CreatedAt = old.CreatedAt
	}
	if exists && old.Role == futago.RoleAdmin && u.Role != futago.RoleAdmin {
		if refused, err := t.lastAdmin(u.Name); refused != nil || err != nil {
			return refused, err
		}
	}
	return nil, t.tx.PutUser(*u)
}

func (t *transaction) deleteUser(p *command.DeleteUser) (refused *futago.Error, err error) {
	old, exists, err := t.tx.User(p.Name)
	if err != nil {
		return nil, err
	}
	if !exists {
		return futago.Errorf(futago.CodeNotFound, "user %q does not exist", p.Name), nil
	}
	if old.Role == futago.RoleAdmin {
		if refused, err := t.lastAdmin(p.Name); refused != nil || err != nil {
			return refused, err
		}
	}
	_, err = t.tx.DeleteUser(p.Name)
	return nil, err
}

// lastAdmin refuses when name is the only admin.
func (t *transaction) lastAdmin(name string) (refused *futago.Error, err error) {
	users, err := t.tx.Users()
	if err != nil {
		return nil, err
	}
	for _, u := range users {
		if u.Name != name && u.Role == futago.RoleAdmin {
			return nil, nil
		}
	}
	return futago.Errorf(futago.CodeConflict, "user %q is the last admin", name).WithAction("make somebody else an admin first"), nil
}

func (t *transaction) report(p *command.Report, res *Result) (refused *futago.Error, err error) {
	if !p.Member.Valid() || p.Severity > futago.SeverityDebug {
		return futago.Errorf(futago.CodeInvalid, "a report of member %q with severity %d", p.Member, uint8(p.Severity)), nil
	}
	res.EventID, err = t.internal(p.At, futago.InternalField{Member: p.Member, Topic: p.Topic, Fact: p.Fact}, p.Severity, p.Message)
	return nil, err
}

// internal makes an event of kind internal. It is never judged: a report is made by one
// member, or by none and follows from the log, once.
func (t *transaction) internal(when time.Time, own futago.InternalField, severity futago.Severity, message string) (event uint64, err error) {
	m := t.m
	trap := futago.Trap{
		Kind: futago.KindInternal, Transport: futago.TransportInternal, Severity: severity, Parsed: true, Charset: "utf-8", Message: message, Own: &own,
	}
	at := when.UnixNano()
	row := [1]store.EventRow{{
		ID: m.applied.NextEvent, At: at, Kind: futago.KindInternal, Severity: severity, Reason: futago.ReasonInternal,
		Key:  futago.NewKey(futago.KindInternal, netip.Addr{}, []byte(own.Member), []byte(own.Topic), []byte(message)),
		Trap: command.AppendTrap(nil, &trap),
	}}
	if slot, ok := own.Member.Slot(); ok {
		row[0].Count[slot], row[0].First[slot], row[0].Last[slot] = 1, at, at
	} else {
		row[0].Window = true // counts as one without a receipt
	}
	m.applied.NextEvent++
	m.counters.Events++
	m.buf = appendEvent(m.buf, &row[0])
	return row[0].ID, t.tx.InsertEvents(row[:])
}

// FindTokens returns up to limit API tokens that match, which must not change them. It answers from memory.
func (m *Machine) FindTokens(limit int, matches func(*futago.Token) bool) []futago.Token {
	return m.tokens.find(limit, matches)
}
