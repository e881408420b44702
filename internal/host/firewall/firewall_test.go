package firewall

import (
	"context"
	"net/netip"
	"strings"
	"testing"
)

func need() Need {
	n := Need{Service: "futago", Address: netip.MustParseAddr("192.0.2.1")}
	n.Add("tcp", ":7700", "192.0.2.1:514", "", "127.0.0.1:8082", ":7700")
	n.Add("udp", ":514")
	return n
}

// replies answers each command by its arguments, and fails on others.
func replies(by map[string]string) ask {
	return func(_ context.Context, _ string, args ...string) (string, bool) {
		reply, ok := by[strings.Join(args, " ")]
		return reply, ok
	}
}

func TestFirewalld(t *testing.T) {
	const (
		all     = "514/tcp 514/udp 7700/tcp"
		public  = "public (default, active)\n  target: default\n  interfaces: \n  sources: \n  services: ssh\n"
		byPorts = "--zone=public --add-port=514/tcp --add-port=514/udp --add-port=7700/tcp"
	)
	for name, c := range map[string]struct{ zones, shipped, want string }{
		"default":                {public, all, "--zone=public --add-service=futago"},
		"no service":             {public, "", byPorts},
		"the service opens more": {public, all + " 162/udp", byPorts},
		"another port":           {public, "514/tcp 514/udp", byPorts},
		"some ports":             {public + "  ports: 500-600/tcp 514/udp\n", "", "--zone=public --add-port=7700/tcp"},
		"included service":       {public + "  services: site\n", all, ""},
		"rich rules": {public + "  rich rules: \n\trule family=\"ipv4\" source address=\"192.0.2.2\" port port=\"7700\" protocol=\"tcp\" accept\n" +
			"\trule port port=\"514\" protocol=\"tcp\" drop\n", "", "--zone=public --add-port=514/tcp --add-port=514/udp"},
		"zone of the interface": {public + "\ndmz (active)\n  target: DROP\n  interfaces: eth0\n", all, "--zone=dmz --add-service=futago"},
		"trusted interface":     {public + "\ntrusted (active)\n  target: ACCEPT\n  interfaces: eth0\n", all, ""},
		"zones of containers":   {public + "\ntrusted (active)\n  target: ACCEPT\n  interfaces: docker0\n  sources: 10.88.0.0/16\n", "", byPorts},
		"zone of a source":      {public + "\nwork (active)\n  sources: 192.0.2.0/24\n  services: futago\n", all, ""},
		"unreadable service":    {public + "  services: other\n", all, ""},
	} {
		t.Run(name, func(t *testing.T) {
			by := map[string]string{
				"is-active --quiet firewalld": "", "--list-all-zones": c.zones, "--get-default-zone": "public\n",
				"--info-service=ssh": "ssh\n  ports: 22/tcp\n", "--info-service=site": "site\n  ports: \n  includes: futago site\n",
				"--info-service=futago": "futago\n  ports: " + all + "\n",
			}
			if c.shipped != "" {
				by["--permanent --info-service=futago"] = "futago\n  ports: " + c.shipped + "\n"
			}
			want := ""
			if c.want != "" {
				want = "firewall-cmd --permanent " + c.want + " && firewall-cmd --reload"
			}
			if got := askFirewalld(t.Context(), replies(by), need(), "eth0"); got.Command != want {
				t.Errorf("got %+v, want %q", got, want)
			}
		})
	}
}

func TestUFW(t *testing.T) {
	const (
		active = "Status: active\nDefault: deny (incoming), allow (outgoing), disabled (routed)\n\nTo Action From\n-- ------ ----\n"
		all    = "ufw allow 514,7700/tcp && ufw allow 514/udp"
	)
	for status, want := range map[string]string{
		"Status: inactive\n": "",
		"Status: active\nDefault: allow (incoming), allow (outgoing)\n": "",
		active + "22/tcp (OpenSSH)    ALLOW IN    Anywhere\n":           all,
		active + "514                 ALLOW IN    192.0.2.0/24\n":       "ufw allow 7700/tcp",
		active + "80,7700:7706/tcp    LIMIT IN    Anywhere\n":           "ufw allow 514/tcp && ufw allow 514/udp",
		active + "192.0.2.1 514/udp   ALLOW IN    Anywhere\n":           "ufw allow 514,7700/tcp",
		active + "Anywhere            ALLOW IN    192.0.2.0/24\n":       "",
		active + "224.0.0.18 ALLOW IN Anywhere\n":                       all,
		active + "Anywhere/esp ALLOW IN Anywhere/esp\n":                 all,
		active + "192.0.2.77 514 ALLOW IN Anywhere\n":                   all,
		active + "192.0.2.0/24/udp ALLOW IN Anywhere\n":                 "ufw allow 514,7700/tcp",
		active + "192.0.2.0/24 ALLOW IN Anywhere\n":                     "",
		active + "Anywhere on docker0 ALLOW IN    Anywhere\n":           all,
		active + "7700/tcp (v6)       ALLOW IN    Anywhere (v6)\n":      all,
		active + "7700/tcp            ALLOW OUT   Anywhere\n":           all,
		active + "7700 DENY IN Anywhere\nAnywhere ALLOW IN Anywhere\n":  "ufw prepend allow 7700/tcp",
		active + "7700 DENY IN 192.0.2.9\nAnywhere ALLOW IN Anywhere\n": "",
	} {
		if got := askUFW(t.Context(), replies(map[string]string{"status verbose": status}), need(), "eth0"); got.Command != want {
			t.Errorf("%s: got %+v, want %q", status, got, want)
		}
	}
}
