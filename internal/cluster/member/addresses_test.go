package member_test

import (
	"errors"
	"testing"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
)

func TestAddMember_ReissuesOwnCertificate(t *testing.T) {
	d := initA(t, "127.0.0.1:7700")
	old := d.Node().Members[futago.MemberA]
	moved := member.Addresses{Cluster: "hosta.example.:7701", API: "hosta.example.:7700", Joins: old.Joins, Revision: 1}
	_, err := d.AddMember(futago.MemberA, moved)
	_, stale := d.AddMember(futago.MemberA, old)
	again, open := member.OpenShared(d.Path())
	if err := errors.Join(err, stale, open); err != nil {
		t.Fatal(err)
	}
	if got := again.Node().Members[futago.MemberA]; got != moved {
		t.Errorf("addresses: %+v", got)
	}
	for _, name := range []string{"hosta.example", "hosta.example."} {
		if err := again.Keys().ServerTLS().Certificates[0].Leaf.VerifyHostname(name); err != nil {
			t.Error(err)
		}
	}
}
