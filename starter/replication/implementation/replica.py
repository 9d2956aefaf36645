"""The replica of the starter in Python. The class knows nothing of Synod, and `main` connects it."""

import copy
import json
import sys


class Replica:
    def __init__(self, answers_clients, io, saved=None):
        empty = {"next": 0, "count": 0, "replies": {}}
        self.answers_clients = answers_clients
        self.io = io
        self.disk = saved or {"promised": 0, "votes": {}, "decided": {}, "snapshot": empty}
        self.machine = copy.deepcopy(self.disk["snapshot"])
        self.execute()

    def on_prepare(self, sender, epoch):
        if epoch <= self.disk["promised"]:
            return
        self.disk["promised"] = epoch
        self.io.save(self.disk)
        first = self.disk["snapshot"]["next"]
        self.io.send(sender, {"type": "promise", "first": first, "votes": self.disk["votes"]})

    def on_propose(self, sender, slot, vote):
        # To see a bug that only a stale message shows, delete the next two lines.
        if vote["epoch"] < self.disk["promised"]:
            return
        self.disk["promised"] = vote["epoch"]
        if slot >= self.disk["snapshot"]["next"]:
            self.disk["votes"][slot] = vote
        self.io.save(self.disk)
        self.io.send(sender, {"type": "vote", "slot": slot})

    def on_decide(self, _sender, slot, entry):
        if slot < self.machine["next"]:
            return
        self.disk["decided"][slot] = entry
        self.io.save(self.disk)
        self.execute()

    def take_snapshot(self):
        first = self.machine["next"]
        self.disk["snapshot"] = copy.deepcopy(self.machine)
        for log in ("votes", "decided"):
            self.disk[log] = {slot: value for slot, value in self.disk[log].items() if slot >= first}
        self.io.save(self.disk)

    def execute(self):
        machine = self.machine
        while machine["next"] in self.disk["decided"]:
            request = self.disk["decided"][machine["next"]]
            machine["next"] += 1
            if request is None:
                continue
            if request not in machine["replies"]:
                machine["count"] += 1
                machine["replies"][request] = machine["count"]
            if self.answers_clients:
                reply = {"type": "reply", "id": request, "reply": machine["replies"][request]}
                self.io.send(request.split("/")[0], reply)


def as_map(entries):
    """A Map of the model, whose keys need not be strings."""
    return {"#map": [[key, value] for key, value in entries.items()]}


class Io:
    """Collects the answer to one step."""

    def __init__(self):
        self.answer = {"sent": []}

    def send(self, to, message):
        if "votes" in message:
            message = {**message, "votes": as_map(message["votes"])}
        self.answer["sent"].append({"to": to, "message": message})

    def save(self, disk):
        self.answer["save"] = {**disk, "votes": as_map(disk["votes"]), "decided": as_map(disk["decided"])}


def main():
    io = Io()
    replicas = {}
    for line in sys.stdin:
        step = json.loads(line, object_hook=lambda fields: dict(fields["#map"]) if "#map" in fields else fields)
        io.answer = {"sent": []}
        if step["kind"] == "start":
            replicas[step["node"]] = Replica(step["index"] == 0, io, step.get("saved"))
        replica = replicas[step["node"]]
        if step["kind"] == "deliver":
            message = step["message"]
            getattr(replica, "on_" + message.pop("type"))(step["from"], **message)
        elif step["kind"] == "act":
            replica.take_snapshot()
        machine = replica.machine
        state = {"promised": replica.disk["promised"], "next": machine["next"], "count": machine["count"]}
        print(json.dumps({**io.answer, "state": state}), flush=True)


if __name__ == "__main__":
    main()
