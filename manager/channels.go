package manager

import (
	"context"
	"crypto/sha256"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/notify"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/raftfsm/command"
)

// channelTestTimeout is shorter than a client waits.
const channelTestTimeout = 12 * time.Second

// sender returns what sends notifications from this manager.
func (m *Manager) sender() *notify.Sender {
	return &notify.Sender{StartJob: func(ctx context.Context, key string, start futago.JobStart, trigger futago.JobTrigger) error {
		ses, err := m.session()
		if err != nil {
			return err
		}
		sum := sha256.Sum256([]byte("notification " + key))
		id := command.ID(sum[:])
		js, err := m.jobScheduler().Prepare(ctx, ses.replica, id, start, trigger)
		if err != nil {
			return err
		}
		return m.taskEnv().Propose(ctx, ses.replica, id, &command.StartSession{Session: js})
	}}
}

// TestChannel sends a test message from this manager, bypassing the outbox.
func (s service) TestChannel(ctx context.Context, name string) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	c, found, err := notify.Channels.Records().Get(ctx, ses.replica.Records(), name)
	if err != nil {
		return err
	} else if !found {
		return futago.Errorf(futago.CodeNotFound, "channel %q does not exist", name)
	}
	if err := resource.Open(&c, s.m.dir.Keys()); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, channelTestTimeout)
	defer cancel()
	if err := s.m.sender().Test(ctx, &c); err != nil {
		return futago.Errorf(futago.CodeConflict, "channel %q failed from manager %s: %v", name, s.Member(), err)
	}
	return nil
}
