package registers

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote"
	"github.com/futago/futago/raftfsm/thirdvote/isolation"
	"github.com/futago/futago/raftfsm/thirdvote/witness"
)

func TestChoice_RoundTrip(t *testing.T) {
	inv, err := witness.NewInvitation(witness.InvitationOptions{Dir: t.TempDir(), Cluster: "plant1", URL: "https://witness.example:7702"})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		text, password, address string
		kind                    Kind
	}{
		{inv.Encode(), "", "https://witness.example:7702", KindWitness},
		{"smb://futago@nas.example/witness/plant1", `a:b@/ "%`, "smb://futago@nas.example/witness/plant1", KindShare},
		{"isolation:", "", "isolation:", KindIsolation},
		{"smb://PLANT;futago@[fd77::a]:4450/witness/a/b", "x", "smb://PLANT;futago@[fd77::a]:4450/witness/a/b", KindShare},
	} {
		got, err := Parse(c.text)
		if err != nil {
			t.Fatal(err)
		}
		if got.NeedsPassword() != (c.kind == KindShare) {
			t.Errorf("%s: needs a password: %v", c.address, got.NeedsPassword())
		}
		got = got.WithPassword(c.password)
		if got.Kind() != c.kind || got.Address() != c.address {
			t.Errorf("%s: %s at %s", c.text, got.Kind(), got.Address())
		}
		if c.password != "" && strings.Contains(got.Address(), c.password) {
			t.Error("the password shows")
		}
		again, err := Decode(got.Encode())
		if err != nil || again != got {
			t.Errorf("%s: %+v, %v", c.address, again, err)
		}
		reg, err := again.Open(Options{Isolation: func() (thirdvote.Opened, error) {
			return isolation.OpenCopy(filepath.Join(t.TempDir(), isolation.FileName))
		}})
		if err != nil {
			t.Fatal(err)
		}
		if err := reg.Close(); err != nil {
			t.Error(err)
		}
	}
}

func TestParse_Refused(t *testing.T) {
	for _, text := range []string{"", "nonsense", "fgw1.nonsense", "https://nas/share", "smb://futago:secret@nas/witness/plant1", "smb://nas/witness", "isolation:192.0.2.1"} {
		if _, err := Parse(text); futago.CodeOf(err) != futago.CodeInvalid || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: %v", text, err)
		}
	}
	if _, err := Decode("smb://futago:secret@na s/witness/plant1"); err == nil || strings.Contains(err.Error(), "secret") {
		t.Error(err)
	}
}
