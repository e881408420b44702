package controller

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

// A batch under way to a host that has lost its power is given up as soon as another
// one leads: its traps go there without waiting for a time-out.
func TestSender_LeaderSilent(t *testing.T) {
	for name, dial := range map[string]func(t *testing.T, ctx context.Context) (net.Conn, error){
		"connecting": func(_ *testing.T, ctx context.Context) (net.Conn, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		},
		"connected": func(t *testing.T, _ context.Context) (net.Conn, error) {
			ours, theirs := net.Pipe()
			t.Cleanup(func() { theirs.Close() })
			go func() {
				b := make([]byte, 1<<16)
				for {
					if _, err := theirs.Read(b); err != nil {
						return
					}
				}
			}()
			return ours, nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSender(link.NewDialer("", nil, nil), config.Timers{}, futago.MemberA, func() {})
			defer s.Close()
			s.timeout = time.Hour
			begun := make(chan struct{})
			once := sync.OnceFunc(func() { close(begun) })
			s.dial = func(ctx context.Context, to futago.MemberID) (net.Conn, error) {
				if to != futago.MemberA {
					t.Errorf("connects to %s", to)
				}
				once()
				return dial(t, ctx)
			}
			s.mu.Lock()
			s.follow(futago.MemberA) // with that time-out
			s.mu.Unlock()
			done := make(chan error, 1)
			go func() {
				_, err := s.submit(t.Context(), &command.TrapBatch{Member: futago.MemberA, Spool: command.ID{1}, First: 1}).Wait(t.Context())
				done <- err
			}()
			select {
			case <-begun:
			case err := <-done:
				t.Fatal(err)
			}
			s.leads(futago.MemberB)
			select {
			case err := <-done:
				if err == nil {
					t.Error("a batch that nobody answered is recorded")
				}
			case <-time.After(30 * time.Second):
				t.Fatal("still waiting for the old leader")
			}
		})
	}
}
