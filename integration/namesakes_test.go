package integration_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// Two sites have a host with the same name and address. One of them is enough to see what its agent does.
func TestNamesakes(t *testing.T) {
	t.Parallel()
	s := newSite(t, rig.Options{Lab: lab.Config{Hosts: []string{"a", "b", "w", "d1", "tokyo", "cloud", "twin"}}})
	c := s.Client("a")
	defer c.Close()
	addNode := func(id, host string) {
		node := futago.Node{ID: futago.FacilityID(id), Platform: futago.PlatformLinux, HostNames: []string{"db1"}, Addresses: []netip.Addr{s.Lab.Addr(host)}}
		s.must(c.Do(t.Context(), http.MethodPut, "/api/v1/nodes/"+id, "", node, nil))
	}
	serves := func(host string, node futago.FacilityID) {
		s.Await(time.Minute, host+" serves only "+string(node), func() error {
			var list []futago.AgentStatus
			err := c.Get(t.Context(), "/api/v1/agents", nil, &list)
			if slices.ContainsFunc(list, func(a futago.AgentStatus) bool {
				return a.Name == host && slices.Equal(a.Serves, []futago.FacilityID{node}) && a.Problem == ""
			}) {
				return nil
			}
			return errors.Join(err, fmt.Errorf("%+v", list))
		})
	}
	named := func(a *config.Agent) { a.HostName = "db1" }

	addNode("tokyo-db1", "tokyo")
	s.Enrol("tokyo", named)
	s.Start("tokyo")
	serves("tokyo", "tokyo-db1")
	addNode("twin", "tokyo")
	s.Await(time.Minute, "the agent of tokyo-db1 has met its twin", func() error {
		var list []futago.Agent
		err := c.Get(t.Context(), "/api/v1/agents", nil, &list)
		if len(list) == 1 && list[0].Host != nil && slices.Contains(list[0].Host.Twins, "twin") {
			return nil
		}
		return errors.Join(err, fmt.Errorf("%+v", list))
	})
	serves("tokyo", "tokyo-db1")

	s.Enrol("twin", named, "twin") // it never connects
	serves("tokyo", "tokyo-db1")

	addNode("cloud-db1", "cloud")
	addNode("cloud-twin", "cloud")
	s.Enrol("cloud", named, "cloud-db1")
	s.Start("cloud")
	serves("cloud", "cloud-db1")
}
