package groupfact

import "github.com/futago/futago/internal/fact"

// What a host has observed of a resource.
var (
	OfResource = fact.Declare(fact.Kind{
		Code: "resource-answer", Params: "resource cause",
		English:  "{resource}: {cause}",
		Japanese: "{resource}: {cause}",
	})
	RunsHere = fact.Declare(fact.Kind{
		Code: "resource-runs-here", Params: "resource",
		English:  "{resource} runs here without the group",
		Japanese: "{resource} がグループの管理外でこのホストで稼働しています",
	})
	MountedHere = fact.Declare(fact.Kind{
		Code: "mounted-here", Params: "device path",
		English:  "{device} is mounted on {path} without the group",
		Japanese: "{device} がグループの管理外で {path} にマウントされています",
	})
	UnitRunsHere = fact.Declare(fact.Kind{
		Code: "unit-runs-here", Params: "unit",
		English:  "{unit} runs here without the group: systemctl stop {unit}",
		Japanese: "{unit} がグループの管理外でこのホストで稼働しています: systemctl stop {unit}",
	})
	UnitEnabled = fact.Declare(fact.Kind{
		Code: "unit-enabled", Params: "unit",
		English:  "{unit} is enabled, so this host starts it by itself when it boots: systemctl disable {unit}",
		Japanese: "{unit} が有効になっているため、このホストの起動時に自動で起動します: systemctl disable {unit}",
	})
	TriggerActive = fact.Declare(fact.Kind{
		Code: "unit-trigger-active", Params: "unit",
		English:  "{unit} is active, and can start its service without the group: systemctl stop {unit}",
		Japanese: "{unit} がアクティブなため、グループの管理外でサービスを起動する可能性があります: systemctl stop {unit}",
	})
	UnitMissing = fact.Declare(fact.Kind{
		Code: "unit-missing", Params: "unit",
		English:  "{unit} is not installed",
		Japanese: "{unit} がインストールされていません",
	})
	UnitNotLoaded = fact.Declare(fact.Kind{
		Code: "unit-not-loaded", Params: "unit state",
		English:  "systemd cannot load {unit} ({state})",
		Japanese: "systemd が {unit} を読み込めません（{state}）",
	})
	UnitOnlyWants = fact.Declare(fact.Kind{
		Code: "unit-only-wants", Params: "unit services",
		English:        "stopping {unit} leaves {services} running",
		Advice:         "use {services} as the unit, or add PartOf={unit} there",
		Japanese:       "{unit} を停止しても {services} は稼働を続けます",
		JapaneseAdvice: "ユニットに {services} を指定するか、そこに PartOf={unit} を追加してください",
	})
	DomainAutostarts = fact.Declare(fact.Kind{
		Code: "domain-autostarts", Params: "domain",
		English:  "domain {domain} has autostart, so this host starts it by itself when it boots: virsh autostart --disable {domain}",
		Japanese: "ドメイン {domain} は自動起動が有効なため、このホストの起動時に起動します: virsh autostart --disable {domain}",
	})
	DomainUndefined = fact.Declare(fact.Kind{
		Code: "domain-undefined", Params: "domain",
		English:  "domain {domain} is not defined",
		Japanese: "ドメイン {domain} が定義されていません",
	})
	DeviceMissing = fact.Declare(fact.Kind{
		Code: "device-missing", Params: "device",
		English:  "there is no device {device}",
		Japanese: "デバイス {device} がありません",
	})
	InterfaceMissing = fact.Declare(fact.Kind{
		Code: "address-interface-missing", Params: "interface",
		English:  "there is no interface {interface}",
		Japanese: "インターフェース {interface} がありません",
	})
	NetworkMissing = fact.Declare(fact.Kind{
		Code: "address-network-missing", Params: "address",
		English:  "no interface has an address in the network of {address}",
		Japanese: "{address} のネットワークにアドレスを持つインターフェースがありません",
	})
	ServiceInTable = fact.Declare(fact.Kind{
		Code: "service-in-table", Params: "service",
		English:  "{service} is already in the IPVS table",
		Japanese: "{service} はすでに IPVS テーブルにあります",
	})
)

// What the leader concludes from those observations.
var (
	Unobserved = fact.Declare(fact.Kind{
		Code: "host-has-not-observed", Params: "host",
		English:  "host {host} has not yet reported whether part of it runs there",
		Japanese: "ホスト {host} は、その一部が稼働しているかどうかをまだ報告していません",
	})
	RunsOutside = fact.Declare(fact.Kind{
		Code: "runs-outside-group", Params: "host cause",
		English:  "part of it runs on host {host} ({cause})",
		Japanese: "ホスト {host} でその一部が稼働しています（{cause}）",
	})
	CannotTell = fact.Declare(fact.Kind{
		Code: "host-cannot-tell", Params: "host resource cause",
		English:  "host {host} cannot tell whether {resource} runs there: {cause}",
		Japanese: "ホスト {host} は {resource} が稼働しているかどうかを判断できません: {cause}",
	})
	FailoverUncertain = fact.Declare(fact.Kind{
		Code: "failover-uncertain", Params: "cause",
		English:  "but its start there may fail: {cause}",
		Japanese: "ただし、そこでの起動は失敗する可能性があります: {cause}",
	})
	StaysHeld = fact.Declare(fact.Kind{
		Code: "release-refused", Params: "cause",
		English:  "it stays held, because a release could run it on both hosts: {cause}",
		Japanese: "解除すると両方のホストで稼働する可能性があるため、現状維持を続けます: {cause}",
	})
)

// A host that a forced takeover or a restore has left behind.
var (
	HostUnconfirmed = fact.Declare(fact.Kind{
		Code:     "host-unconfirmed",
		English:  "it may still run groups after the forced takeover, so none starts until it reports or is confirmed off",
		Japanese: "強制引き継ぎの後もグループを実行している可能性があるため、報告があるか電源断が確認されるまでグループは起動しません",
	})
	HostAccounted = fact.Declare(fact.Kind{
		Code:     "host-accounted-for",
		English:  "it runs no group from before the forced takeover or restore",
		Japanese: "強制引き継ぎまたは復元より前のグループは実行していません",
	})
	HostConfirmedOff = fact.Declare(fact.Kind{
		Code: "host-confirmed-off-by", Params: "by",
		English:  "it is confirmed to be powered off[ by {by}]",
		Japanese: "電源断が確認されました[（{by}）]",
	})
	AwaitsSeizedHost = fact.Declare(fact.Kind{
		Code: "awaits-seized-host", Params: "host group",
		English:        "host {host} may still run it from before the forced takeover or restore",
		Advice:         "if it is powered off, run futago groups release {group} --confirm-off {host}",
		Japanese:       "ホスト {host} が強制引き継ぎまたは復元の前から稼働を続けている可能性があります",
		JapaneseAdvice: "電源が切れている場合は futago groups release {group} --confirm-off {host} を実行してください",
	})
)
