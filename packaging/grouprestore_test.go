package packaging

import "testing"

const addressOnA = `
name: spare
resources: [{name: ip, address: {address: 192.0.2.22/24}}]
`

// Both managers lose their data while each host runs a group. The test follows docs/guide/backup.md.
func TestGroups_Restore(t *testing.T) {
	p := newBootedPair(t)
	p.form()
	p.once("a", "futago groups set /web.yaml\n"+setGroup(addressOnA))
	p.await("a", runsOn("web", "a")+"; "+runsOn("spare", "a"))
	p.once("a", "futago groups move web --wait; echo twelve-characters >/srv/pass; futago backup /srv/backup.tar.gz --passphrase-file /srv/pass")
	p.await("w", webServer+" | grep -x b")
	const started = "futago groups host | grep -E '^(web|spare) +running'"
	starts := func() string { return p.await("a", started) + p.await("b", started+"; "+nginxPID) }
	before := starts()
	keepsServing := func(what string) {
		t.Helper()
		p.once("w", "for i in $(seq 8); do "+webServer+" | grep -x b; sleep 1; done") // more than two leases
		if starts() != before {
			t.Fatalf("a group did not keep running through %s", what)
		}
	}

	p.onBoth("systemctl stop futago")
	p.once("a", "mkdir /old; mv /var/lib/futago/* /old")
	p.once("a", "futago setup restore /srv/backup.tar.gz --address 192.0.2.1 --passphrase-file /srv/pass --yes")
	p.await("a", runsOn("spare", "a")+"; futago groups | grep -E 'web +unheard'")
	keepsServing("the restore")
	p.once("a", "futago groups stop web 2>/shown && exit 1; grep 'may still run on host b' /shown")

	token := p.await("a", "futago token join --member b 2>/dev/null")
	p.once("b", "futago recover --yes "+token)
	p.await("a", runsOn("web", "b")+"; "+isFull)
	keepsServing("the join")

	p.onBoth("systemctl stop futago")
	keepsServing("an outage of the restored managers")
}
