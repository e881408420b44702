package hungpeer_test

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/raftfsm/thirdvote/httpregister"
	"github.com/futago/futago/raftfsm/thirdvote/witness"
)

type dialFunc = func(context.Context, string, string) (net.Conn, error)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func parse[T any](text string) *T {
	v := new(T)
	return must(v, json.Unmarshal([]byte(text), v))
}

// net/http continues a handshake after its request has timed out, so each attempt can leak a connection.
func TestAbandonedHandshakeIsClosed(t *testing.T) {
	invitation := must(witness.NewInvitation(witness.InvitationOptions{Dir: t.TempDir(), Cluster: "c1", URL: "https://127.0.0.1:1"}))
	for name, request := range map[string]func(context.Context, dialFunc) error{
		"witness": func(ctx context.Context, dial dialFunc) error {
			_, err := must(httpregister.New(httpregister.Options{Invitation: invitation, Dial: dial})).Read(ctx)
			return err
		},
		"API": func(ctx context.Context, dial dialFunc) error {
			_, err := must(client.New(client.Config{Addresses: []string{"127.0.0.1:1"}, Dial: dial})).Status(ctx)
			return err
		},
		"channel": func(ctx context.Context, dial dialFunc) error {
			_, err := (&notify.Sender{Dial: dial}).Test(ctx, parse[notify.Channel](`{"name":"x","webhook":{"url":"https://127.0.0.1:1"}}`), "")
			return err
		},
		"destination": func(ctx context.Context, dial dialFunc) error {
			return destination.NewClient(parse[destination.Destination](`{"name":"x","remote_write":{"url":"https://127.0.0.1:1"}}`), dial).SendSamples(ctx, nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				accepted := make(chan net.Conn, 100)
				err := request(t.Context(), func(context.Context, string, string) (net.Conn, error) {
					near, far := net.Pipe()
					accepted <- far
					return near, nil
				})
				if err == nil || len(accepted) == 0 {
					t.Fatalf("%d connections, and the error %v", len(accepted), err)
				}
				for len(accepted) > 0 {
					far := <-accepted
					_ = far.SetDeadline(time.Now().Add(time.Minute))
					if _, err := io.Copy(io.Discard, far); err != nil {
						t.Errorf("the client has not closed its connection: %v", err)
					}
					_ = far.Close()
				}
			})
		})
	}
}
