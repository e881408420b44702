terraform {
  required_providers {
    futago = { source = "terraform.local/futago/futago" }
  }
}

variable "port" { default = 9 }

resource "futago_scope" "web" {
  id = "WEB"
}
resource "futago_scope" "listed" {
  id     = "LISTED"
  parent = futago_scope.web.id
  nodes  = [futago_node.plain.id]
}
resource "futago_node" "plain" {
  id          = "plain"
  platform    = "other"
  credentials = [futago_credential.c.name]
}
resource "futago_node" "n" {
  count     = 30
  id        = "n${count.index}"
  platform  = "other"
  scopes    = [futago_scope.web.id]
  variables = { RACK = "1" }
  templates = { web-site = { url = "http://127.0.0.1:9/${count.index}", contains = "text ${count.index}", insecure = true } }
}
resource "futago_monitor" "m" {
  count      = 20
  name       = "m${count.index}"
  on         = futago_node.n[count.index].id
  every      = "60s"
  tcp        = { host = "127.0.0.1", port = 9 }
}
resource "futago_channel" "c" {
  count   = 10
  name    = "c${count.index}"
  webhook = { url = "http://127.0.0.1:9/secret${count.index}" }
}
resource "futago_route" "r" {
  count      = 10
  name       = "r${count.index}"
  on         = [futago_scope.listed.id]
  channels   = [futago_channel.c[count.index].name]
  group_wait = "90s"
}
resource "futago_credential" "c" {
  name = "c"
  snmp = { community = "secret" }
}
resource "futago_role" "r" {
  name        = "r"
  permissions = { nodes = "read" }
}
resource "futago_user" "u" {
  name     = "u"
  role     = futago_role.r.name
  password = "a long password"
}
resource "futago_token" "t" {
  name       = "t"
  role       = futago_role.r.name
  expires_in = "24h"
}
resource "futago_directory" "d" {
  name          = "d"
  urls          = ["ldaps://127.0.0.1:1"]
  bind_dn       = "cn=a"
  bind_password = "secret"
  base_dn       = "dc=a"
  groups        = [{ dn = "cn=o", role = "viewer" }]
}
resource "futago_oidc" "o" {
  name          = "o"
  issuer        = "https://127.0.0.1:1"
  skip_test     = true
  client_id     = "i"
  client_secret = "secret"
  groups        = [{ name = "g", role = "viewer" }]
}
resource "futago_certificate" "c" {
  name      = "c"
  dns_names = ["console.test"]
}
resource "futago_endpoint" "e" {
  name        = "default"
  console_url = "https://console.test"
}
resource "futago_tzdata_release" "z" {
  name    = "iana"
  version = "2091a"
  zones   = "UEsFBgAAAAAAAAAAAAAAAAAAAAAAAA=="
}
resource "futago_site" "s" {
  name      = "default"
  time_zone = "Asia/Tokyo"
}

resource "futago_retention" "r" {
  name   = "default"
  events = { days = 401 }
}
resource "futago_backup_schedule" "b" {
  name       = "b"
  disabled   = true
  directory  = abspath(path.root)
  every      = "24h"
  passphrase = "a long passphrase"
}
resource "futago_node" "paired" {
  count     = 2
  id        = "fs${count.index}"
  platform  = "linux"
  addresses = ["127.0.9.${count.index + 1}"]
}
resource "futago_pair" "p" {
  name  = "files"
  nodes = futago_node.paired[*].id
}
resource "futago_fence_device" "f" {
  name     = "f"
  host     = "b"
  agent    = "fence_absent"
  password = "secret"
}
resource "futago_calendar" "c" {
  name      = "c"
  time_zone = "UTC"
  rules     = [{}]
}
resource "futago_template" "t" {
  name     = "t"
  monitors = [{ name = "t-port", tcp = { host = "127.0.0.1", port = var.port } }]
}
resource "futago_node" "templated" {
  id        = "templated"
  platform  = "other"
  templates = { (futago_template.t.name) = {} }
}
resource "futago_monitor" "page" {
  name = "page"
  on   = futago_node.templated.id
  http = { url = "http://127.0.0.1:9/?token=secret" }
}
resource "futago_monitor" "journal" {
  name     = "journal"
  on       = futago_node.templated.id
  disabled = true
  log      = { journal = { priority = "err" } }
}
resource "futago_discovery" "d" {
  name     = "d"
  disabled = true
  every    = "24h"
  ranges   = ["127.0.0.1"]
}
resource "futago_dashboard" "d" {
  name   = "d"
  panels = [{ title = "Up", query = "up" }]
}
resource "futago_display" "d" {
  name  = "d"
  title = "Status"
}
resource "futago_job_queue" "q" {
  name   = "q"
  places = 2
}
resource "futago_group" "g" {
  name      = "g"
  manual    = true
  resources = [{ name = "r", mount = { device = "//a/s", path = "/m", options = "user=u,password=secret" } }]
}
resource "futago_job_unit" "u" {
  id   = "u"
  jobs = <<-END
    - id: j
      on: ${futago_node.plain.id}
      queue: ${futago_job_queue.q.name}
      run: {command: "true"}
  END
}
resource "futago_trigger" "t" {
  name  = "t"
  start = { unit = futago_job_unit.u.id }
  event = { pattern = "never" }
}
resource "futago_silence" "s" {
  name  = "s"
  on    = [futago_scope.web.id]
  until = "2090-01-01T09:00:00+09:00"
}
resource "futago_dependency" "d" {
  name    = "d"
  on      = [futago_node.n[0].id]
  parents = [futago_node.n[1].id]
}
resource "futago_mib" "m" {
  name    = "m"
  objects = [{ name = "acme", oid = "1.3.6.1.4.1.32473.1" }]
}
resource "futago_profile" "p" {
  name    = "p"
  sensors = [{ key = "Fan {index}", under = "1.3.6.1.4.1.32473.2.1", columns = { speed = "3" }, values = { rpm = "speed" } }]
}
resource "futago_rule" "r" {
  name  = "r"
  event = { pattern = "never" }
}
resource "futago_guest" "g" {
  name       = futago_node.n[0].id
  hypervisor = futago_node.plain.id
  probes     = [{ name = "p", memory = {} }]
}
resource "futago_destination" "d" {
  name         = "d"
  remote_write = { url = "http://127.0.0.1:9/?token=secret" }
}
resource "futago_settings_intake" "i" {
  dedup       = {}
  communities = ["secret"]
}
resource "futago_settings_registration" "r" {
  rules = [{ subnet = "192.0.2.0/24", id = "host-{n}" }]
}
