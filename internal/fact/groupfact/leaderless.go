package groupfact

import "github.com/futago/futago/internal/fact"

// Why a group was down while its hosts were healthy.
var (
	MoveInterrupted = fact.Declare(fact.Kind{
		Code: "move-interrupted", Params: "duration cause",
		English:        "it was down for up to {duration}, because no manager led to finish its move[ (it moved because {cause})]",
		Advice:         "keep a manager running while a group moves",
		Japanese:       "移動を完了させるリーダーが不在だったため、最大 {duration} 停止していました[（移動の理由: {cause}）]",
		JapaneseAdvice: "グループの移動中はマネージャーを稼働させておいてください",
	})
	LeaseWithoutLeader = fact.Declare(fact.Kind{
		Code: "lease-without-leader", Params: "until",
		English:        "the host stopped it, because no manager led until {until}, and the other host did not renew its lease",
		Advice:         "keep a manager running while a host is down, or hold the group first",
		Japanese:       "{until} までリーダーが不在で、もう一方のホストもリースを更新しなかったため、ホストが停止しました",
		JapaneseAdvice: "ホストの停止中はマネージャーを稼働させておくか、先にグループの現状維持を指示してください",
	})
	LeaseUnrenewed = fact.Declare(fact.Kind{
		Code:           "lease-unrenewed",
		English:        "the host stopped it, because the leader did not renew its lease in time",
		Advice:         "if futago why shows no failover then, check the hosts' load and network",
		Japanese:       "リーダーがリースを期限内に更新しなかったため、ホストが停止しました",
		JapaneseAdvice: "その時刻のフェイルオーバーが futago why にない場合は、ホストの負荷とネットワークを確認してください",
	})
)
