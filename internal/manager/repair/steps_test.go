package repair

import (
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/recovery/diagnosis"
)

// The third vote stays unreachable until the other manager has moved too. That must not plan a second move.
func TestMoveVote_Once(t *testing.T) {
	for status, stillNew := range map[int]bool{http.StatusNoContent: false, http.StatusConflict: true} {
		dir := newMember(t)
		l, err := new(net.ListenConfig).Listen(t.Context(), "unix", filepath.Join(dir, manager.SocketName))
		must(t, err)
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		must(t, server.Listener.Close())
		server.Listener = l
		server.Start()
		t.Cleanup(server.Close)

		h := &host{o: Options{Config: config.Config{DataDir: dir}, Register: "fgw1.new"}}
		moveErr := h.do(t.Context(), diagnosis.MoveVote)
		f, err := h.look(t.Context())
		must(t, err)
		if f.Register != stillNew || (moveErr != nil) != stillNew {
			t.Errorf("after status %d (%v), the register is new: %t, want %t", status, moveErr, f.Register, stillNew)
		}
	}
}
