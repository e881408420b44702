package store

import (
	"context"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/store/internal/litedb"
)

// Triggers returns all triggers in the order of their names.
func (s *Store) Triggers(ctx context.Context) ([]futago.Trigger, error) {
	return readDocs[futago.Trigger](ctx, s, classTrigger)
}

// Trigger returns a trigger; CodeNotFound when there is none of that name.
func (s *Store) Trigger(ctx context.Context, name string) (futago.Trigger, error) {
	return readDoc[futago.Trigger](ctx, s, classTrigger, name)
}

// TriggerStates returns how far all triggers have come, in the order of their names.
func (s *Store) TriggerStates(ctx context.Context) ([]futago.TriggerState, error) {
	return readDocs[futago.TriggerState](ctx, s, classTriggerAt)
}

// TriggerState returns the state of one trigger, and whether it has one.
func (s *Store) TriggerState(ctx context.Context, name string) (futago.TriggerState, bool, error) {
	return record.Class[futago.TriggerState](classTriggerAt).Get(ctx, s.Records(), name)
}

// Triggers returns all triggers in the order of their names.
func (tx *Tx) Triggers() ([]futago.Trigger, error) {
	return listDocs[futago.Trigger](context.Background(), tx.c, classTrigger)
}

// Trigger returns a trigger and whether there is one.
func (tx *Tx) Trigger(name string) (futago.Trigger, bool, error) {
	return getDoc[futago.Trigger](context.Background(), tx.c, classTrigger, name)
}

// TriggerState returns how far a trigger has come, and whether there is one.
func (tx *Tx) TriggerState(name string) (futago.TriggerState, bool, error) {
	return getDoc[futago.TriggerState](context.Background(), tx.c, classTriggerAt, name)
}

// PutTrigger creates or replaces a trigger.
func (tx *Tx) PutTrigger(t futago.Trigger) error { return putDoc(tx.c, classTrigger, t.Name, t) }

// PutTriggerState replaces how far a trigger has come.
func (tx *Tx) PutTriggerState(s futago.TriggerState) error {
	return putDoc(tx.c, classTriggerAt, s.Trigger, s)
}

// DeleteTrigger removes a trigger with all that is known of it, and reports whether there
// was one.
func (tx *Tx) DeleteTrigger(name string) (bool, error) {
	had, err := deleteDoc(tx.c, classTrigger, name)
	if err != nil || !had {
		return had, err
	}
	if _, err := deleteDoc(tx.c, classTriggerAt, name); err != nil {
		return true, err
	}
	marks := fileMark(name, "")
	_, err = tx.c.Exec("DELETE FROM docs WHERE class = ? AND substr(name, 1, ?) = ?", classFileMark, len(marks), marks)
	return true, err
}

// fileMark names the document of a journal. A trigger's name has no slash.
func fileMark(trigger, journal string) string {
	return trigger + "/" + strings.ToValidUTF8(journal, "")
}

// FileMark returns up to which number a trigger has taken the files of an agent's journal.
func (s *Store) FileMark(ctx context.Context, trigger, journal string) (number uint64, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		number, _, err = getDoc[uint64](ctx, c, classFileMark, fileMark(trigger, journal))
		return err
	})
	return number, err
}

// FileMark is [Store.FileMark] as the transaction sees it.
func (tx *Tx) FileMark(trigger, journal string) (uint64, error) {
	n, _, err := getDoc[uint64](context.Background(), tx.c, classFileMark, fileMark(trigger, journal))
	return n, err
}

// PutFileMark stores what FileMark returns.
func (tx *Tx) PutFileMark(trigger, journal string, number uint64) error {
	return putDoc(tx.c, classFileMark, fileMark(trigger, journal), number)
}

// StatesOfTriggers returns the states that some triggers have.
func (s *Store) StatesOfTriggers(ctx context.Context, names ...string) (states []futago.TriggerState, _ error) {
	for _, name := range names {
		state, found, err := s.TriggerState(ctx, name)
		if err != nil {
			return nil, err
		}
		if found {
			states = append(states, state)
		}
	}
	return states, nil
}
