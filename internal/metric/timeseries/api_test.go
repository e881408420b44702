package timeseries

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestTimesOutOfRange(t *testing.T) {
	for target, want := range map[string]string{
		"/query?time=1798424222604":                      "in seconds",
		"/query?time=1601-01-01T00:00:00Z":               "outside the years",
		"/query_range?start=0&end=1798424222604&step=1y": "outside the years",
		"/query_range?start=0&end=1&step=0.0001":         "1ms or more",
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodGet, target+"&query=1", nil)
		Endpoints()[r.URL.Path].Serve(Source{}, w, r)
		if w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s: %d %s", target, w.Code, w.Body)
		}
	}
}
