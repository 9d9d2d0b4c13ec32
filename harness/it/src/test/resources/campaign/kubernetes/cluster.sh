#!/usr/bin/env bash
# Runs a Kubernetes cluster of one or two nodes, with real kubelets, until its standard input closes.
#
#   cluster.sh DIRECTORY IMAGE CONTEXT.tar NODES
#
# The cluster has one image, named IMAGE, made of the directory rootfs/ in the tar file, which may appear later. The
# script prints "ready" once a pod has run. From then on, DIRECTORY/bin has a kubectl, a ctr and an ip that reach the
# cluster. The control plane runs on node1, and "ip link set node2 down" cuts off node2.
#
# Everything runs in its own namespaces and below its own cgroups, so the machine's network, kernel settings and
# container engine are not touched. Needs root, cgroup v1, Kubernetes 1.34, containerd, runc and etcd.
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin
directory=$1 image=$2 context=$3 nodes=$4
export NODE=${NODE:-1}
node_address=10.7$NODE.0.1

fail() {
  echo "$*"
  exit 1
}

# Prints the caller's cgroup in each hierarchy, as "CONTROLLERS DIRECTORY".
own_cgroups() {
  local controllers path
  while IFS=: read -r _ controllers path; do
    if [ -n "$controllers" ] && [ -d "/sys/fs/cgroup/${controllers#name=}$path" ]; then
      echo "$controllers /sys/fs/cgroup/${controllers#name=}$path"
    fi
  done </proc/self/cgroup
}

remove_cgroups() {
  local group
  for group in "${groups[@]}"; do
    for _ in {1..300}; do
      find "$group" -depth -type d -exec rmdir {} + 2>/dev/null || true
      [ -d "$group" ] || break
      sleep 0.1
    done
  done
}

# Starts this script again as the first process of new namespaces. When that exits, the kernel kills all others.
run_isolated() {
  local controllers parent group
  [ -d /sys/fs/cgroup/memory ] || fail "this machine has no cgroup v1"
  groups=()
  trap remove_cgroups EXIT
  while read -r controllers parent; do
    group=${parent%/}/kubernetes-$$
    mkdir "$group"
    groups+=("$group")
    case ,$controllers, in
      *,cpuset,*) cp "$parent"/cpuset.{cpus,mems} "$group" ;;
      *,cpu,*) echo 4096 >"$group/cpu.shares" ;; # the weight of four threads outside
    esac
  done < <(own_cgroups)
  own_cgroups >"$directory/hierarchies"
  (
    for group in "${groups[@]}"; do echo $BASHPID >"$group/cgroup.procs"; done
    write_clients $BASHPID
    exec unshare --cgroup --ipc --mount --net --uts --pid --fork --kill-child --mount-proc bash "$0" "$@"
  )
}

write_clients() {
  mkdir -p "$directory/bin"
  printf '#!/bin/sh\nexec nsenter --target %s --net %q --kubeconfig=%q --cache-dir=%q "$@"\n' \
    "$1" "$(command -v kubectl)" "$directory/kubeconfig" "$directory/cache" >"$directory/bin/kubectl"
  printf '#!/bin/sh\nexec nsenter --target %s --mount %q --namespace=k8s.io "$@"\n' \
    "$1" "$(command -v ctr)" >"$directory/bin/ctr"
  printf '#!/bin/sh\nexec nsenter --target %s --net %q "$@"\n' "$1" "$(command -v ip)" >"$directory/bin/ip"
  chmod +x "$directory"/bin/*
}

isolate_file_systems() {
  local controllers point type setting
  # Copies of other programs' mounts would keep those alive.
  while read -r _ point type _; do
    if [[ $type =~ ^(fuse\.schism|overlay|nsfs)$ && $point != / && $directory != "$point"/* ]]; then
      umount --lazy "$point" 2>/dev/null || true
    fi
  done <<<"$(</proc/self/mounts)"
  mkdir -p lib log
  mount --bind lib /var/lib
  mount --bind log /var/log
  mount -t tmpfs -o mode=755 none /run
  umount --recursive --lazy /sys/fs/cgroup
  mount -t tmpfs -o mode=755 none /sys/fs/cgroup
  while read -r controllers _; do
    mkdir "/sys/fs/cgroup/${controllers#name=}"
    mount -t cgroup -o "${controllers/#name=/none,name=}" cgroup "/sys/fs/cgroup/${controllers#name=}"
  done <hierarchies
  # The kubelet insists on these settings, which no namespace covers. It gets files that have the values.
  for setting in vm/overcommit_memory:1 vm/panic_on_oom:0 kernel/panic:10 kernel/panic_on_oops:1 \
    kernel/keys/root_maxkeys:1000000 kernel/keys/root_maxbytes:25000000; do
    echo "${setting#*:}" >"/run/${setting//\//.}"
    mount --bind "/run/${setting//\//.}" "/proc/sys/${setting%:*}"
  done
  mount --make-rshared /
}

# A CNI plug-in gives each pod a link to its node.
configure_network() {
  hostname "node$NODE"
  ip link set lo up
  ip address add "$node_address/32" dev lo
  mkdir -p cni/links
  cat >cni/loopback <<'EOF'
#!/usr/bin/env bash
set -e
cat >/dev/null
[ "$CNI_COMMAND" = ADD ] || exit 0
if [ "$CNI_IFNAME" = lo ]; then
  nsenter --net="$CNI_NETNS" ip link set lo up
  exec echo '{"cniVersion": "0.3.1"}'
fi
for n in {1..250}; do mkdir "${0%/*}/links/$n" 2>/dev/null && break; done
ip link add "pod$n" type veth peer name eth0 netns "${CNI_NETNS##*/}"
ip address add "10.7$NODE.$n.1/24" dev "pod$n"
ip link set "pod$n" up
nsenter --net="$CNI_NETNS" sh -ec "ip address add 10.7$NODE.$n.2/24 dev eth0; ip link set eth0 up; ip route add default via 10.7$NODE.$n.1"
echo '{"cniVersion": "0.3.1", "interfaces": [{"name": "eth0", "sandbox": "'"$CNI_NETNS"'"}],
  "ips": [{"version": "4", "address": "'"10.7$NODE.$n"'.2/24", "interface": 0}]}'
EOF
  chmod +x cni/loopback
  echo '{"cniVersion": "0.3.1", "name": "pods", "plugins": [{"type": "loopback"}]}' >cni/pods.conflist
}

start() {
  { "$@" >"log/$1.log" 2>&1 </dev/null || echo "$1 exited: $(tail -n 1 "log/$1.log")" >exited; } &
}

# await LOG COMMAND...: waits until the command succeeds. Gives up if a component exits; on a timeout, shows the end of the log.
await() {
  local log=log/$1.log deadline=$((SECONDS + 300))
  until "${@:2}" >/dev/null 2>&1 </dev/null; do
    [ ! -s exited ] || fail "$(<exited)"
    [ $SECONDS -lt $deadline ] || fail "${*:2} did not succeed; $log ends with: $(tail -n 5 "$log")"
    sleep 0.5
  done
}

start_control_plane() {
  local token grace=50s
  # There is no kube-proxy, so the node itself owns the address of the service "kubernetes".
  ip address add 10.96.0.1/32 dev lo
  token=$(</proc/sys/kernel/random/uuid)
  echo "$token,admin,1,system:masters" >tokens.csv
  openssl genrsa -out accounts.pem 2048 2>/dev/null
  cat >kubeconfig <<EOF
apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: admin}}]
clusters: [{name: test, cluster: {server: "https://$node_address", insecure-skip-tls-verify: true}}]
users: [{name: admin, user: {token: $token}}]
EOF
  start etcd --data-dir=/run/etcd
  start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address="$node_address" --secure-port=443 \
    --cert-dir=tls --token-auth-file=tokens.csv --authorization-mode=RBAC --allow-privileged \
    --service-cluster-ip-range=10.96.0.0/24 --kubelet-preferred-address-types=InternalIP \
    --service-account-issuer=test --service-account-key-file=accounts.pem \
    --service-account-signing-key-file=accounts.pem
  await kube-apiserver kubectl get --raw=/readyz
  # A starved kubelet must not make the only node look lost.
  [ "$nodes" != 1 ] || grace=1h
  start kube-controller-manager --kubeconfig=kubeconfig --leader-elect=false --secure-port=0 \
    --root-ca-file=tls/apiserver.crt --flex-volume-plugin-dir=/var/lib/flex --node-monitor-grace-period=$grace
  start kube-scheduler --kubeconfig=kubeconfig --leader-elect=false --secure-port=0
}

start_node() {
  # Without CAP_SYS_RESOURCE, no process may lower its OOM score or raise its limit of open files.
  cat >containerd.toml <<EOF
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
restrict_oom_score_adj = true
cni = {bin_dir = "$directory/cni", conf_dir = "$directory/cni"}
EOF
  cat >kubelet.yaml <<EOF
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupDriver: cgroupfs
evictionHard: {memory.available: 1Mi}
failSwapOn: false
imageGCHighThresholdPercent: 100
makeIPTablesUtilChains: false
maxOpenFiles: $(ulimit -Hn)
oomScoreAdj: $(</proc/self/oom_score_adj)
protectKernelDefaults: true
resolvConf: ""
volumePluginDir: /var/lib/flex
EOF
  start containerd --config=containerd.toml
  await containerd ctr version
  start kubelet --kubeconfig=kubeconfig --config=kubelet.yaml --node-ip="$node_address"
}

# Imports two images with the same layer: the given one, and one whose shell holds a pod's namespaces and reaps orphans.
import_images() {
  local architecture layer
  await containerd test -e "$context"
  mkdir image
  tar -xf "$context" -C image rootfs
  tar -cf image/layer.tar -C image/rootfs .
  architecture=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
  layer=$(openssl dgst -sha256 -r image/layer.tar)
  cat >image/config.json <<EOF
{"architecture": "$architecture", "os": "linux", "rootfs": {"type": "layers", "diff_ids": ["sha256:${layer%% *}"]},
 "config": {"Env": ["PATH=/usr/bin:/bin"], "Cmd": ["sh", "-c", "while :; do sleep 1000 & wait; done"]}}
EOF
  echo '[{"Config": "config.json", "Layers": ["layer.tar"], "RepoTags": ["localhost/pause:1", "'"$image"'"]}]' \
    >image/manifest.json
  tar -c -C image manifest.json config.json layer.tar | ctr --namespace=k8s.io images import - >/dev/null
  rm -r image
}

# Runs this script again, inside the namespaces and cgroups of node1, and links the two nodes.
add_second_node() {
  mkdir node2
  cp kubeconfig node2
  sleep infinity | NODE=2 bash "$0" "$directory/node2" "$image" "$context" "$nodes" >log/node2.log 2>&1 &
  await node2 test -d node2/cni
  node2/bin/ip link add eth0 type veth peer name node2 netns 1
  # Unlike a route, the network of an address returns when its link does.
  ip address add 10.72.0.2/16 dev node2
  ip link set node2 up
  node2/bin/ip link set eth0 up
  node2/bin/ip route add default via 10.72.0.2 dev eth0 onlink src 10.72.0.1
}

if [ $$ != 1 ]; then
  run_isolated "$@"
  exit
fi

cd "$directory"
export KUBECONFIG=$directory/kubeconfig KUBECACHEDIR=$directory/cache
# Exit when the input closes, even during start-up.
trap 'exit 0' TERM
exec 3<&0
{ cat >/dev/null; kill -TERM 1; } <&3 &

isolate_file_systems
configure_network
if [ "$NODE" = 2 ]; then
  echo 1 | tee /proc/sys/net/ipv4/{ip_forward,conf/all/proxy_arp} >/dev/null
else
  start_control_plane
  [ "$nodes" = 1 ] || add_second_node
fi
start_node
import_images
await kube-controller-manager kubectl run "first$NODE" --image="$image" --restart=Never \
  --overrides='{"spec": {"nodeSelector": {"kubernetes.io/hostname": "node'"$NODE"'"}}}' -- sleep 0
await kubelet kubectl wait "pod/first$NODE" --for=jsonpath='{.status.phase}'=Succeeded --timeout=10s
kubectl delete pod "first$NODE" --wait=false >/dev/null
[ "$NODE" = "$nodes" ] || await node2 grep -x ready log/node2.log
echo ready
wait
