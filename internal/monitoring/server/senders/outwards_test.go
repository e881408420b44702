package senders_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/task/tasktest"
)

// bodies collects the distinct messages that a host is sent.
func bodies[T any](s *tasktest.Sim, host string) func() []T {
	var mu sync.Mutex
	var list []T
	seen := map[string]bool{}
	s.Serve(host, func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		var body T
		id := r.Header.Get("Futago-Message-Id")
		if json.NewDecoder(r.Body).Decode(&body) == nil && !seen[id] {
			seen[id] = true
			list = append(list, body)
		}
	})
	return func() []T {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(list)
	}
}

func TestSimAlertKeepsItsParts(t *testing.T) {
	type group struct {
		GroupKey, Status string
		GroupLabels      map[string]string
		Alerts           []promalert.Posted
	}
	tasktest.Run(t, func(s *tasktest.Sim) {
		hooked, forwarded := bodies[group](s, "hook.test"), bodies[[]promalert.Posted](s, "am.test")
		s.Set(notify.Channels, `{"name":"hook","webhook":{"preset":"alertmanager","url":"http://hook.test/"}}`)
		s.Set(notify.Channels, `{"name":"am","alertmanager":{"url":"http://am.test/"}}`)
		s.Set(alert.Routes, `{"name":"all","alerts":["Full"],"channels":["hook","am"],"group_wait":"2s","group_by_labels":["team"]}`)
		post := func(life time.Duration, disks ...string) {
			to, err := s.Services().Monitors.PrometheusReceiver()
			s.Must(err)
			for _, disk := range disks {
				s.Must(to.Post(s.Context(), "prometheus", []promalert.Posted{{
					Labels:      map[string]string{"alertname": "Full", "team": "shop", "disk.name": disk, "severity": "page"},
					Annotations: map[string]string{"summary": "full", "dashboard": "d"},
					EndsAt:      time.Now().Add(life),
				}}))
			}
			time.Sleep(10 * time.Second)
		}
		post(time.Hour, "a", "b")
		post(0, "a")
		s.Set(alert.Routes, `{"name":"all","alerts":["Full"],"channels":["hook","am"],"group_wait":"2s","group_by_labels":["team","site"]}`)
		s.Transfer()
		post(0, "b")

		var statuses []string
		for _, g := range hooked() {
			statuses = append(statuses, g.Status)
			notes := g.Alerts[0].Annotations
			if g.GroupKey != hooked()[0].GroupKey || fmt.Sprint(g.GroupLabels) != "map[team:shop]" || notes["summary"]+notes["dashboard"] != "fulld" {
				s.Errorf("the webhook got %+v", g)
			}
		}
		if fmt.Sprint(statuses) != "[firing firing resolved]" {
			s.Errorf("the group was %v", statuses)
		}
		ends := map[string]time.Time{}
		for _, a := range slices.Concat(forwarded()...) {
			ends[fmt.Sprint(a.Labels)] = a.EndsAt
			if a.Labels["team"] != "shop" || a.Labels["severity"] != "page" || a.Labels["disk_name"] == "" || a.Annotations["summary"] != "full" {
				s.Errorf("Alertmanager got %+v", a)
			}
		}
		if len(ends) != 2 || slices.ContainsFunc(slices.Collect(maps.Values(ends)), time.Now().Before) {
			s.Errorf("Alertmanager's alerts end at %v", ends)
		}
	})
}
