package integration_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/realclient"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

func TestClients_SNMPLevels(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	i := slices.IndexFunc(realclient.All(), func(c realclient.Client) bool { return c.Tool == "snmptrap" })
	if err := realclient.All()[i].Installed(); err != nil {
		t.Skip(err)
	}
	s := clientSite(t)
	users := []struct{ realclient.User }{
		{realclient.User{Name: "md5des", Auth: "MD5", AuthPass: "authentication 1", Priv: "DES", PrivPass: "encryption 1"}},
		{realclient.User{Name: "shaaes", Auth: "SHA", AuthPass: "authentication 2", Priv: "AES", PrivPass: "encryption 2"}},
		{realclient.User{Name: "sha224", Auth: "SHA-224", AuthPass: "authentication 3", Priv: "AES", PrivPass: "encryption 3"}},
		{realclient.User{Name: "sha384", Auth: "SHA-384", AuthPass: "authentication 4", Priv: "AES", PrivPass: "encryption 4"}},
		{realclient.User{Name: "sha512", Auth: "SHA-512", AuthPass: "authentication 5", Priv: "AES", PrivPass: "encryption 5"}},
	}
	s.settings(func(set *futago.IntakeSettings) { set.SNMPUsers = nil })
	s.plainUsers(append([]realclient.User{{Name: "nobody"}}, users[0].User, users[1].User, users[2].User, users[3].User, users[4].User)...)
	try := func(u realclient.User, level string, inform bool) {
		t.Run(fmt.Sprintf("%s %s inform=%t", u.Name, level, inform), func(t *testing.T) {
			text := fmt.Sprintf("notification %s %s %t.", u.Name, level, inform)
			for _, host := range []string{"a", "b"} {
				r := s.receiver(host)
				r.User = u
				if err := realclient.Notify(t.Context(), s.Lab.Host("d1"), r, realclient.Notification{Version: "3", Level: level, Inform: inform}, text); err != nil {
					if strings.Contains(err.Error(), "Invalid") {
						tier.Lacks(t, "a net-snmp with this algorithm: %v", err)
					}
					t.Fatal(err)
				}
			}
			e := s.both(text, futago.KindSNMPTrap, futago.TransportUDP)
			if n := e.Trap.SNMP; n.User != u.Name || n.SecurityLevel != level || n.Inform != inform {
				t.Errorf("%+v", *n)
			}
		})
	}
	for _, inform := range []bool{false, true} {
		try(realclient.User{Name: "nobody"}, "noAuthNoPriv", inform)
		for _, u := range users {
			try(u.User, "authPriv", inform)
		}
	}
	// Whoever has another passphrase is recorded as such, and informs nobody.
	r := s.receiver("a")
	r.User = users[1].User
	r.User.AuthPass = "not the passphrase"
	n := realclient.Notification{Version: "3", Inform: true, Timeout: 2 * time.Second}
	if err := realclient.Notify(t.Context(), s.Lab.Host("d1"), r, n, "forged"); err == nil {
		t.Error("an inform with a wrong passphrase was answered")
	}
	if found, err := s.with("a", "forged"); err != nil || len(found) != 0 {
		t.Errorf("what a forger wrote is believed: %+v, %v", found, err)
	}
}

// plainUsers sets the users of version 3, with their passphrases in the clear.
func (s *site) plainUsers(users ...realclient.User) {
	s.t.Helper()
	s.Await(15*time.Second, "users", func() error {
		c := s.api[s.leads()]
		var doc map[string]any
		if err := c.Get(s.t.Context(), settingsPath, nil, &doc); err != nil {
			return err
		}
		var list []map[string]string
		for _, u := range users {
			m := map[string]string{"name": u.Name}
			if u.Auth != "" {
				m["auth"], m["auth_pass"] = u.Auth, u.AuthPass
			}
			if u.Priv != "" {
				m["priv"], m["priv_pass"] = u.Priv, u.PrivPass
			}
			list = append(list, m)
		}
		doc["snmp_users"] = list
		return c.Do(s.t.Context(), http.MethodPut, settingsPath, "", doc, nil)
	})
	s.AwaitFull(10 * time.Second)
	s.inForce()
}

// An inform is answered after its event is committed and not before; repeated
// meanwhile, it is one event.
func TestClients_InformWaitsForTheCommit(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	i := slices.IndexFunc(realclient.All(), func(c realclient.Client) bool { return c.Tool == "snmpinform" })
	if err := realclient.All()[i].Installed(); err != nil {
		t.Skip(err)
	}
	s := clientSite(t)
	// Cut off from everybody, and the link to the device works.
	cut := s.leads()
	s.must(s.Lab.Cut(cut, peer(cut)))
	s.must(s.Lab.Cut(cut, "w"))
	s.word(cut, futago.RedundancyStoppedSafe)
	d1, r := s.Lab.Host("d1"), s.receiver(cut)
	answered := make(chan error)
	versions := []string{"2c", "3"}
	for _, version := range versions {
		once := realclient.Notification{Version: version, Inform: true, Timeout: 2 * time.Second}
		if err := realclient.Notify(t.Context(), d1, r, once, "tried once by v"+version); err == nil {
			t.Errorf("an inform of v%s was answered that no majority has", version)
		}
		// The other manager answers meanwhile.
		s.must(realclient.Notify(t.Context(), d1, s.receiver(peer(cut)), once, "to the other one by v"+version))
		s.only(peer(cut), "to the other one by v"+version, peer(cut))
		again := realclient.Notification{Version: version, Inform: true, Timeout: time.Second, Retries: 20}
		go func() { answered <- realclient.Notify(t.Context(), d1, r, again, "tried again by v"+version) }()
	}
	s.spooled(cut, 4)
	select {
	case err := <-answered:
		t.Errorf("answered before it was committed: %v", err)
	case <-time.After(2500 * time.Millisecond): // two repetitions
	}
	s.spooled(cut, 4)
	s.must(s.Lab.HealAll())
	for range versions {
		select {
		case err := <-answered:
			s.must(err)
		case <-time.After(20 * time.Second):
			tier.Missedf(t, "no answer after the link was healed")
		}
	}
	for _, version := range versions {
		s.only(cut, "tried again by v"+version, cut)
		s.only(cut, "tried once by v"+version, cut)
	}
	s.same()
}
