package packaging

import "testing"

const ansibleRole = `
	await at h1 systemctl is-active default.target
	# The host stands in for the control node too.
	cp "$MANAGER" h1/cli && cp "$DATA_A/pki/ca.crt" h1/ca.crt
	api=$(m token create ansible --role operator)
	cat >h1/play.yml <<end
- hosts: localhost
  gather_facts: false
  roles:
  - role: /roles/futago_agent
    futago_agent_token: $(m token agent)
    futago_agent_cli: [/cli, "--api=$API", --ca=/ca.crt]
    futago_agent_node: shop
    futago_agent_scopes: [WEB, OSAKA]
    futago_agent_templates:
      linux-host: {disk_warning: "{{ limit | default(85) }}"}
      web-site: {url: "https://$API/", contains: "a, b = 'c'", insecure: true}
      ssh:
end
	play() { at h1 FUTAGO_TOKEN="$api" ansible-playbook /play.yml "${@:2}" </dev/null >play.out 2>&1 || true; grep -E "changed=$1 .*failed=0" play.out || { cat play.out; false; }; }

	: a check of a new host changes nothing
	play '[1-9]' --check
	not m node show shop
	not test -e h1/local/bin/futago

	: a new host ends up monitored
	play '[1-9][0-9]*'
	says 'Scopes .*OSAKA.*WEB' m node show shop
	says 'disk_warning=85' m monitor uses shop
	says "a, b = 'c'" m monitor uses shop
	await says 'shop +- +ok' m monitor status linux-memory
	play 0
	play 0 --check

	: another value is a change
	play 1 --check -e limit=80
	says 'disk_warning=85' m monitor uses shop

	: so is a stopped agent
	at h1 systemctl stop futago-agent
	play 1 --check
	says 'not running' at h1 futago agent status
	play 1

	: and a revoked one
	m agent remove h1
	play '[12]' --check
`

// TestAnsibleRole takes a new host to a monitored one, and repeats that with and without --check.
func TestAnsibleRole(t *testing.T) {
	needContainers(t)
	s := newSite(t, "h1")
	s.env = append(s.env, "API="+s.Lab.Addr("a").String()+":7700")
	s.boot("h1")
	s.on("h1", fleetPrelude+ansibleRole)
}
