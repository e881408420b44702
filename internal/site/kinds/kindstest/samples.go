// Package kindstest has a sample of each kind of configuration object, for the tests that cover all kinds.
package kindstest

// Samples has an object of each kind, by its plural. Its two versions have 1 and 2 in
// place of #. None may contact anything but the loopback interface.
//
// They need the nodes base and parent, the channel base, and the job unit base-unit with the secret
// variable V. The test fills in $DIR, $TOMORROW and $REVISION.
var Samples = map[string]string{
	"credentials":        `{"name":"x","snmp":{"community":"secret#"}}`,
	"nodes":              `{"id":"x","platform":"other","snmp":{"community":"secret#"}}`,
	"scopes":             `{"id":"x","name":"#"}`,
	"roles":              `{"name":"x","description":"#","permissions":{}}`,
	"users":              `{"role":"viewer","password":"a long password #"}`,
	"directories":        `{"name":"x","urls":["ldaps://127.0.0.1:1"],"bind_dn":"cn=a","bind_password":"secret#","base_dn":"dc=a","groups":[{"dn":"cn=o","role":"viewer"}]}`,
	"oidc-providers":     `{"name":"x","issuer":"https://127.0.0.1:1","skip_test":true,"client_id":"i","client_secret":"secret#","groups":[{"name":"g","role":"viewer"}]}`,
	"certificates":       `{"name":"x","dns_names":["c#.test"]}`,
	"endpoints":          `{"name":"default","console_url":"https://c#.test"}`,
	"tzdata-releases":    `{"name":"iana","version":"209#a","zones":"UEsFBgAAAAAAAAAAAAAAAAAAAAAAAA=="}`,
	"sites":              `{"name":"default","time_zone":"Etc/GMT+#"}`,
	"retention-policies": `{"name":"default","events":{"days":40#}}`,
	"backup-schedules":   `{"name":"x","disabled":true,"directory":"$DIR","every":"24h","passphrase":"a long passphrase #"}`,
	"pairs":              `{"name":"x","description":"#","nodes":["base","parent"]}`,
	"fence-devices":      `{"name":"x","host":"b","agent":"fence_absent","password":"secret#"}`,
	"calendars":          `{"name":"x","description":"#","time_zone":"UTC","rules":[{}]}`,
	"monitors":           `{"name":"x","on":"base","disabled":true,"every":"60s","http":{"url":"http://127.0.0.1:1/?token=secret#"}}`,
	"templates":          `{"name":"x","description":"#","monitors":[{"name":"m","ping":{}}]}`,
	"discoveries":        `{"name":"x","description":"#","disabled":true,"every":"24h","ranges":["127.0.0.1"]}`,
	"displays":           `{"name":"x","title":"#"}`,
	"dashboards":         `{"name":"x","panels":[{"title":"#","query":"up"}]}`,
	"job-queues":         `{"name":"x","places":#}`,
	"groups":             `{"name":"x","manual":true,"resources":[{"name":"r","mount":{"device":"//a/s","path":"/m","options":"user=u,password=secret#"}}]}`,
	"jobs":               `{"id":"x","variables":[{"name":"V","type":"secret","value":"secret#"}],"jobs":[{"id":"j","on":"base","start_within":"60s","run":{"command":"true"}}]}`,
	"channels":           `{"name":"x","webhook":{"url":"http://127.0.0.1:1/secret#"}}`,
	"routes":             `{"name":"x","description":"#","on":["base"],"channels":["base"]}`,
	"silences":           `{"name":"x","comment":"#","on":["base"],"until":"$TOMORROW"}`,
	"dependencies":       `{"name":"x","on":["base"],"parents":["parent"],"alerts":["ping#"]}`,
	"mibs":               `{"name":"x","objects":[{"name":"acme","oid":"1.3.6.1.4.1.32473.#"}]}`,
	"profiles":           `{"name":"x","description":"#","sensors":[{"key":"Fan {index}","under":"1.3.6.1.4.1.32473.2.1","columns":{"speed":"3"},"values":{"rpm":"speed"}}]}`,
	"rules":              `{"name":"x","event":{"pattern":"never#"}}`,
	"guests":             `{"name":"base","hypervisor":"parent","probes":[{"name":"p#","memory":{}}]}`,
	"destinations":       `{"name":"x","remote_write":{"url":"http://127.0.0.1:1/?token=secret#"}}`,
	"triggers":           `{"name":"x","start":{"unit":"base-unit","variables":{"V":"secret#"}},"event":{"pattern":"never"}}`,

	"settings/intake":       `{"revision":$REVISION,"dedup":{},"communities":["c#"]}`,
	"settings/registration": `{"revision":$REVISION,"rules":[{"subnet":"192.0.2.0/24","id":"n#-{n}"}]}`,
}
