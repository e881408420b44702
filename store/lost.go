package store

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/store/internal/litedb"
)

// These are the classes of declared kinds, whose packages are above this one.
const (
	classFenceDevice = "fence device"
	classChannel     = "channel"
)

// Loss is a part of the history that is gone, with what its steps need. It is internal to Futago.
type Loss struct {
	lost.Gap
	Version clusterversion.Version
	// PutRun stores a run that has ended.
	PutRun func(*futago.Run) error

	nextEvent  uint64            // of a restored backup
	noteDevice func(name string) // may be nil
}

// notes reports whether the cluster version has the notes of a gap. Below it, nothing would consume
// them, and after an upgrade every run since the restore would count as unknown.
func (l *Loss) notes() bool { return l.Version >= clusterversion.V4 }

// lostSteps has the step of each class that is declared [lost.Unknown].
var lostSteps = map[string]func(*Tx, *Loss) error{
	classGroupState:       (*Tx).loseGroups,
	classGroupHost:        (*Tx).loseFinalActions,
	"sessions":            (*Tx).loseSessions,
	"runs":                (*Tx).loseRuns,
	classTriggerAt:        (*Tx).loseTriggers,
	string(work.Restores): (*Tx).loseWork,
	"outbox":              (*Tx).loseMessages,
	classFenceDevice:      (*Tx).loseFenceDevices,
	string(lost.Gaps):     (*Tx).noteGap,
}

// LoseHistory takes the step of each class that declares one.
func (tx *Tx) LoseHistory(l Loss) error {
	for _, d := range lost.Classes {
		for i := 0; d.Effect == lost.Unknown && i < len(d.Classes); i++ {
			if err := lostSteps[d.Classes[i]](tx, &l); err != nil {
				return fmt.Errorf("%s: %w", d.Classes[i], err)
			}
		}
	}
	return nil
}

// loseSinceBackup is LoseHistory for a restored database, which no state machine has opened yet.
//
//nolint:contextcheck // a transaction is short and is not cut off half way
func (s *Store) loseSinceBackup(ctx context.Context, a Applied, noteDevice func(name string)) error {
	encoded, err := s.State(ctx, clusterversion.StateName)
	if err != nil {
		return err
	}
	l := Loss{From: time.Unix(0, a.LogTime).UTC(), nextEvent: a.NextEvent, noteDevice: noteDevice}
	if l.Version, err = clusterversion.Decode(encoded); err != nil {
		return err
	}
	tx, err := s.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	l.PutRun = tx.PutRun
	if err := tx.LoseHistory(l); err != nil {
		return err
	}
	return tx.Commit(a)
}

// EachOpenSession is [Store.EachOpenSession] as the transaction sees it.
func (tx *Tx) EachOpenSession(f func(Session) error) error {
	return eachOpenSession(context.Background(), tx.c, f)
}

func (tx *Tx) loseGroups(l *Loss) error {
	states, err := listDocs[futago.GroupState](context.Background(), tx.c, classGroupState)
	for _, s := range states {
		g, _, readErr := tx.Group(s.Group)
		err = errors.Join(err, readErr, tx.PutGroupState(groupdef.AfterLostHistory(&g, s, l.Gap, l.Version)))
		if l.Restored() && l.Version >= clusterversion.V6 { // after a takeover, the leader does this
			err = errors.Join(err, tx.markUnconfirmed(groupdef.UnconfirmedAfterRestore(&g, s)))
		}
	}
	return err
}

// markUnconfirmed has groups wait until these hosts report, or are confirmed off.
func (tx *Tx) markUnconfirmed(hosts []futago.MemberID) (err error) {
	for _, id := range hosts {
		h, readErr := tx.GroupHost(id)
		h.Host, h.Unconfirmed = id, true
		err = errors.Join(err, readErr, tx.PutGroupHost(h))
	}
	return err
}

func (tx *Tx) loseFinalActions(*Loss) error {
	hosts, err := listDocs[futago.GroupHostState](context.Background(), tx.c, classGroupHost)
	for _, h := range hosts {
		h.Step++
		h.Final = futago.FinalNone
		h.Unconfirmed = h.Unconfirmed || h.Agent != "" // either node of a pair may have a lost grant or hold
		h.PeerUnchecked = h.Agent != ""
		err = errors.Join(err, tx.PutGroupHost(h))
	}
	return err
}

// loseTriggers has each trigger begin again. After a takeover, apply turns the starts for earlier
// events into unknown work, so those need not be skipped. Beside an abandoned history, this one has
// already dealt with all that was due.
func (tx *Tx) loseTriggers(l *Loss) error {
	if l.Abandoned {
		return nil
	}
	states, err := listDocs[futago.TriggerState](context.Background(), tx.c, classTriggerAt)
	for _, s := range states {
		if l.notes() {
			err = errors.Join(err, tx.noteKnownUntil(s, l.From))
		}
		s.Seen, s.Done = time.Time{}, nil
		if l.Restored() {
			s.Event = l.nextEvent - 1
		}
		err = errors.Join(err, tx.PutTriggerState(s))
	}
	return err
}

// noteKnownUntil stores up to when the log knows what a schedule or file trigger has started.
func (tx *Tx) noteKnownUntil(state futago.TriggerState, gap time.Time) error {
	t, _, err := tx.Trigger(state.Trigger)
	if err != nil || t.Event != nil || t.Disabled {
		return err
	}
	_, noted, err := getDoc[time.Time](context.Background(), tx.c, string(work.Restored), t.Name)
	if err != nil || noted { // an earlier gap has not been dealt with yet
		return err
	}
	known := gap.Add(-time.Minute) // a start may have been on its way
	if state.Seen.After(known) {
		known = state.Seen
	}
	return putDoc(tx.c, string(work.Restored), t.Name, known)
}

func (tx *Tx) loseWork(l *Loss) error {
	if !l.notes() {
		return nil
	}
	unknown := futago.Period{From: l.From} // the next leader adds its end
	if l.Abandoned {
		unknown.Until = l.Until
	}
	return putDoc(tx.c, string(work.Restores), work.RestoreName(l.From), unknown)
}

// loseMessages leaves the gap to the alert engine, which alone can change its state.
func (tx *Tx) loseMessages(l *Loss) error {
	if !l.notes() {
		return nil
	}
	return putDoc(tx.c, string(work.Unannounced), work.OnlyDoc, l.From)
}

func (tx *Tx) noteGap(l *Loss) error {
	if !l.notes() {
		return nil
	}
	return putDoc(tx.c, string(lost.Gaps), lost.Latest, l.Gap)
}

// loseFenceDevices marks each device as restored. A takeover keeps its hosts, and so their devices.
func (tx *Tx) loseFenceDevices(l *Loss) error {
	devices, err := listDocs[map[string]json.RawMessage](context.Background(), tx.c, classFenceDevice)
	if err != nil || !l.Restored() {
		return err
	}
	for _, device := range devices {
		var name string
		err = json.Unmarshal(device["name"], &name)
		device["restored"] = json.RawMessage("true")
		err = errors.Join(err, putDoc(tx.c, classFenceDevice, name, device))
		if err != nil {
			return err
		}
		if l.noteDevice != nil {
			l.noteDevice(name)
		}
	}
	return nil
}

// restoreDecisions lists what a restore of the database will leave to an operator.
func restoreDecisions(ctx context.Context, c *litedb.Conn) ([]string, error) {
	groups, err := listDocs[futago.Group](ctx, c, classGroup)
	if err != nil {
		return nil, err
	}
	channels, err := listDocs[lost.Channel](ctx, c, classChannel)
	if err != nil {
		return nil, err
	}
	site := lost.Inventory{Groups: groups, Channels: channels}
	_, err = c.One(ctx, func(r litedb.Row) error {
		site.OpenSessions, site.Triggers = int(r.Int(0)), int(r.Int(1))
		return nil
	}, "SELECT (SELECT count(*) FROM sessions WHERE ended = ?), (SELECT count(*) FROM docs WHERE class = ?)", int64(stillOpen), classTrigger)
	return lost.Decisions(&site, true), err
}
