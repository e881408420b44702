package groupdef

import (
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestShared(t *testing.T) {
	group := func(device, unit string) *futago.Group {
		return &futago.Group{Resources: []futago.GroupResource{
			{Name: "disk", Mount: &futago.GroupMount{Device: device, Path: "/srv/" + unit}},
			{Name: "server", Unit: &futago.GroupUnit{Unit: unit}},
		}}
	}
	for want, other := range map[string]*futago.Group{"disk": group("/dev/a", "smbd"), "server": group("/dev/b", "nginx.service"), "": group("/dev/b", "smbd")} {
		got := Shared(group("/dev/a", "nginx"), other)
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
