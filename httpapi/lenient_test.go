package httpapi

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"
	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/internal/budget"
)

type deadlineRecorder struct {
	*httptest.ResponseRecorder
	deadline time.Time
}

func (r *deadlineRecorder) SetReadDeadline(t time.Time) error {
	r.deadline = t
	return nil
}

// A read deadline that passes after the body has been read cancels the request.
func TestRewrittenBodyLeavesNoReadDeadline(t *testing.T) {
	router, w := chi.NewRouter(), &deadlineRecorder{ResponseRecorder: httptest.NewRecorder()}
	a := &API{budget: budget.New(1<<30, budget.Disk{})}
	router.Use(a.metered)
	op := huma.Operation{Method: http.MethodPut, Path: "/thing", Middlewares: huma.Middlewares{a.admitOperation("", nil), ignoreReadOnly(nil)}}
	type input struct {
		Body struct {
			Name string `json:"name"`
		}
	}
	huma.Register(humachi.New(router, huma.DefaultConfig("test", "1")), op, func(context.Context, *input) (*struct{}, error) {
		if !w.deadline.IsZero() {
			t.Errorf("the request would be cancelled at %v", w.deadline)
		}
		return &struct{}{}, nil
	})
	router.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodPut, "/thing", strings.NewReader(`{"name":"a"}`)))
	if w.Code != http.StatusNoContent {
		t.Errorf("got %d %s", w.Code, w.Body)
	}
}
