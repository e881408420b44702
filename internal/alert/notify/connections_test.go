package notify_test

import (
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/resource"
)

func TestChannelKeepsItsConnection(t *testing.T) {
	var connections atomic.Int32
	receiver := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	receiver.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			connections.Add(1)
		}
	}
	receiver.Start()
	defer receiver.Close()
	channel := &notify.Channel{Name: "ops", Webhook: &notify.Webhook{URL: resource.Secret(receiver.URL)}}
	var sender notify.Sender
	for range 100 {
		if err := sender.Send(t.Context(), channel, alert.Message{ID: "1", Alerts: []alert.Notice{{}}}); err != nil {
			t.Fatal(err)
		}
	}
	if got := connections.Load(); got > 8 {
		t.Errorf("100 messages took %d connections", got)
	}
}
