package console

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// lagging is a standby that has an object only once it has caught up.
type lagging struct {
	service.Objects
	current bool
}

func (l *lagging) CatchUp(context.Context) error {
	l.current = true
	return nil
}

func TestStandbyCatchesUpBeforeNotFound(t *testing.T) {
	standby := &lagging{}
	c := &console{o: Options{
		Services: service.Services{Objects: standby},
		Caller:   func(*http.Request) (Caller, error) { return Caller{Role: futago.RoleViewer}, nil },
	}}
	page := c.member(func(w http.ResponseWriter, _ *http.Request, _ Caller) error {
		if !standby.current {
			return futago.Errorf(futago.CodeNotFound, "there is no such node")
		}
		_, err := io.WriteString(w, "the node")
		return err
	})
	w := httptest.NewRecorder()
	page(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/nodes/new", nil))
	if w.Code != http.StatusOK || w.Body.String() != "the node" {
		t.Errorf("got %d %q", w.Code, w.Body)
	}
}
