package clusterfact

import "github.com/futago/futago/internal/fact"

// The findings about hosts and their networks.
var (
	CheckFails = fact.Declare(fact.Kind{
		Code: "check-fails", Params: "check member since cause",
		English:  "check {check} fails on the host of {@member} since {since}: {cause}",
		Japanese: "{@member} のホストでチェック {check} が {since} から失敗しています: {cause}",
	})
	FloatingFails = fact.Declare(fact.Kind{
		Code: "floating-fails", Params: "address member cause",
		English:  "floating address {address} on the host of {@member}: {cause}",
		Japanese: "{@member} のホストのフローティングアドレス {address}: {cause}",
	})
	FloatingDiffers = fact.Declare(fact.Kind{
		Code: "floating-differs", Params: "address member",
		English:        "floating address {address} is down whenever manager {member} leads",
		Advice:         "set the same floating.addresses in futago.toml on both hosts, and restart the one that you change",
		Japanese:       "マネージャー {member} がリーダーの間、フローティングアドレス {address} は応答しません",
		JapaneseAdvice: "両方のホストの futago.toml で floating.addresses を同じにし、変更した方を再起動してください",
	})
	PathDown = fact.Declare(fact.Kind{
		Code: "path-down", Params: "member address cause",
		English:  "one network path between the hosts is down: {@member} does not reach {address} ({cause})",
		Japanese: "ホスト間のネットワーク経路の 1 つが切れています: {@member} から {address} に到達できません（{cause}）",
	})
	ControllerBlocked = fact.Declare(fact.Kind{
		Code: "controller-blocked", Params: "member address",
		English:        "the controller of host {member} cannot reach {address}, so failovers are slow",
		Advice:         "allow the controllers' port between both hosts",
		Japanese:       "ホスト {member} のコントローラーが {address} に到達できないため、フェイルオーバーが遅くなります",
		JapaneseAdvice: "両ホスト間でコントローラーのポートを許可してください",
	})
	HostBarred = fact.Declare(fact.Kind{
		Code: "host-barred", Params: "host cause",
		English:        "host {host} is barred from running groups: {cause}",
		Advice:         "to undo, run futago groups allow {host}",
		Japanese:       "ホスト {host} はグループの実行対象外です: {cause}",
		JapaneseAdvice: "解除するには futago groups allow {host} を実行してください",
	})
)
