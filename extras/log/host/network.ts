/**
 * Connections between nodes use plain TCP on a single machine and mutual TLS across machines. With TLS, both ends need
 * a certificate from the same authority, and a peer may send as a node only if its certificate names that node's host.
 */
import { X509Certificate } from "node:crypto";
import { connect, createServer, isIP, type Server, type Socket } from "node:net";
import * as tls from "node:tls";
import { type Address, SynodError, summariseError } from "../../internal.ts";

/** The endpoints of the nodes, and how to connect to them. */
export interface NetworkOptions {
  /** The endpoint each node listens on, for example `127.0.0.1:7401`. Endpoints on other machines require `tls`. */
  readonly endpoints: Readonly<Record<Address, string>>;
  readonly tls?: Certificates;
  /** Receives a line for each operational event. By default only problems are reported, as process warnings. */
  readonly log?: (line: string) => void;
}

/** TLS credentials, given as the contents of PEM files. */
export interface Certificates {
  readonly key: string | Buffer;
  readonly cert: string | Buffer;
  /** The certificate authority. It must sign the certificates of all servers and clients, and no others. */
  readonly ca: string | Buffer;
}

interface Endpoint {
  readonly host: string;
  readonly port: number;
  /** The host as it was given. It differs only for `localhost`, which is never looked up. */
  readonly name: string;
}

const LOOPBACK = "127.0.0.1";
/** The maximum number of connections to a node. It leaves room above the limit for clients (wire.ts). */
const CONNECTIONS = 2048;
/** The TLS handshake timeout in milliseconds. */
const HANDSHAKE_TIMEOUT = 10_000;
/** The minimum interval in milliseconds between warnings about connections to the same node. */
const WARNING_INTERVAL = 60_000;
/** Connection errors that just mean the node is down. They are not reported. */
const DOWN = ["ECONNREFUSED", "ECONNRESET", "EPIPE", "ETIMEDOUT", "EHOSTUNREACH", "ENETUNREACH"];

export class Network {
  /** The addresses that have an endpoint. */
  readonly addresses: readonly Address[];
  private readonly endpoints: ReadonlyMap<string, Endpoint>;
  private readonly certificates: Certificates | undefined;
  private readonly log: (line: string) => void;
  /** The time of the last warning about each node. Warnings about incoming connections use the empty key. */
  private readonly logged = new Map<string, number>();

  /** Throws SYN004 for invalid endpoints or certificates. */
  constructor({ endpoints, tls: certificates, log = process.emitWarning, ...others }: NetworkOptions) {
    for (const name of Object.keys(others))
      throw new SynodError("unknownOption", `there is no option ${name}`, { hint: "Check its spelling." });
    this.log = log;
    const isSafe = certificates !== undefined;
    this.endpoints = new Map(Object.entries(endpoints).map(([name, text]) => [name, endpointIn(text, name, isSafe)]));
    this.addresses = Object.keys(endpoints) as Address[];
    const texts = [...this.endpoints.values()].map(({ host, port }) => `${host}:${port}`);
    const twice = texts.find((text, at) => texts.indexOf(text) !== at);
    if (twice !== undefined) throw new SynodError("badParameter", `two nodes cannot both listen on ${twice}`);
    if (certificates !== undefined) requireUsable(certificates);
    this.certificates = certificates;
  }

  /** Returns whether the address has an endpoint. Addresses without one, such as clients, only connect outward. */
  has(address: string): boolean {
    return this.endpoints.has(address);
  }

  connect(to: Address): Socket {
    const endpoint = this.endpoints.get(to) as Endpoint;
    const { host, port } = endpoint;
    const checkServerIdentity = (_: string, certificate: tls.PeerCertificate) => mismatchOf(endpoint, certificate);
    const socket = this.certificates
      ? tls.connect({ host, port, ...this.certificates, checkServerIdentity })
      : connect({ host, port });
    // If the node is down, the OS may connect the socket to itself, which would keep the node from binding its port.
    socket.on("connect", () => socket.localPort === socket.remotePort && socket.destroy());
    return socket.on("error", (failure: NodeJS.ErrnoException) => {
      if (!DOWN.includes(failure.code ?? "")) this.warn(`cannot connect to ${to}: ${summariseError(failure)}`, to);
    });
  }

  /** Listens on a node's endpoint. Throws SYN032 on failure. */
  async listen(self: Address, receive: (socket: Socket) => void): Promise<Server> {
    const { host, port } = this.endpoints.get(self) as Endpoint;
    const server = this.certificates
      ? tls.createServer({ ...this.certificates, requestCert: true, handshakeTimeout: HANDSHAKE_TIMEOUT }, receive)
      : createServer(receive);
    server.maxConnections = CONNECTIONS;
    server.on("drop", () => this.warn(`${self} refuses a connection: it has ${CONNECTIONS} already`));
    server.on("tlsClientError", (failure: NodeJS.ErrnoException, socket: tls.TLSSocket) => {
      const reason = socket.authorizationError ?? (DOWN.includes(failure.code ?? "") ? undefined : failure.code);
      if (reason !== undefined) this.refuse(socket, `its certificate is not accepted (${reason})`);
    });
    await new Promise<void>((resolve, reject) => {
      // A host name means all interfaces, because it may resolve differently here than on other machines.
      server.on("error", reject).listen({ port, backlog: CONNECTIONS, ...(isIP(host) !== 0 && { host }) }, resolve);
    }).catch((failure: NodeJS.ErrnoException) => {
      throw new SynodError("alreadyThere", `${self} cannot listen on ${host}:${port}: ${summariseError(failure)}`, {
        hint:
          failure.code === "EADDRNOTAVAIL"
            ? "Use an address of this machine. Behind NAT, use a host name, which listens on all interfaces."
            : "Stop the process that is using the port, or choose another port.",
      });
    });
    return server;
  }

  /**
   * Returns whether the peer may send messages as `address`, and closes the connection if its certificate is for a
   * different host. Always returns true without TLS, or if the address has no endpoint.
   */
  isFrom(socket: Socket, address: string): boolean {
    const endpoint = this.endpoints.get(address);
    if (endpoint === undefined || !(socket instanceof tls.TLSSocket)) return true;
    const isSo = mismatchOf(endpoint, socket.getPeerCertificate()) === undefined;
    if (!isSo)
      this.refuse(socket, `it claims to be ${address}, but its certificate is not for ${endpoint.name}`, address);
    return isSo;
  }

  /** Closes a connection. Logs the reason unless there was a recent warning `about` the same node. */
  refuse(socket: Socket, reason: string, about?: string): void {
    const { remoteAddress } = socket;
    this.warn(`refused a connection${remoteAddress ? ` with ${remoteAddress}` : ""}: ${reason}`, about);
    socket.destroy();
  }

  private warn(line: string, about = ""): void {
    const now = Date.now();
    if (now < (this.logged.get(about) ?? 0) + WARNING_INTERVAL) return;
    this.logged.set(about, now);
    this.log(line);
  }
}

function endpointIn(text: string, name: string, isSafe: boolean): Endpoint {
  const [, v6, other = v6 ?? "", digits] = /^(?:\[([\da-f:]+)\]|([^\s:/@]+)):(\d{1,5})$/i.exec(text) ?? [];
  const host = other === "localhost" ? LOOPBACK : other;
  const port = Number(digits);
  if (!(port > 0 && port < 2 ** 16))
    throw new SynodError("badParameter", `${name} cannot listen on ${JSON.stringify(text)}`, {
      hint: `An endpoint is a host and a port, as in "${LOOPBACK}:7401".`,
    });
  if (host !== LOOPBACK && !isSafe)
    throw new SynodError("badParameter", `${name} cannot listen on ${text} without certificates`, {
      hint: `Set \`tls\`, or run all nodes on this machine: ${LOOPBACK}.`,
    });
  return { host, port, name: other };
}

/** A certificate for `localhost` may name the host or its address. */
const mismatchOf = ({ host, name }: Endpoint, certificate: tls.PeerCertificate): Error | undefined =>
  tls.checkServerIdentity(host, certificate) && tls.checkServerIdentity(name, certificate);

function requireUsable({ key, cert, ca }: Certificates): void {
  // Without an explicit `ca`, Node would trust any certificate signed by a public authority.
  for (const [name, text] of Object.entries({ key, cert, ca }))
    if (!String(text).includes("-----BEGIN"))
      throw new SynodError("badParameter", `\`tls.${name}\` is not in PEM format`, {
        hint: "`tls` takes the contents of the files for `key`, `cert` and `ca`, not their names.",
      });
  try {
    tls.createSecureContext({ key, cert, ca });
  } catch (failure) {
    throw new SynodError("badParameter", `the certificates in \`tls\` cannot be used: ${summariseError(failure)}`);
  }
  requireCurrent("cert", [new X509Certificate(cert)]);
  const authorities = String(ca).match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  requireCurrent(
    "ca",
    authorities.map((each) => new X509Certificate(each)),
  );
}

/** One valid certificate is enough, because `ca` lists the old and the new authority during a rotation. */
function requireCurrent(name: string, all: readonly X509Certificate[]): void {
  const faults = all.map(({ validFrom, validTo }) => {
    if (Date.parse(validTo) < Date.now()) return `expired on ${new Date(validTo).toISOString()}`;
    return Date.parse(validFrom) > Date.now() ? `is not valid until ${new Date(validFrom).toISOString()}` : undefined;
  });
  if (faults.length > 0 && !faults.includes(undefined))
    throw new SynodError("badParameter", `the certificate in \`tls.${name}\` ${faults[0]}`, {
      hint: "Renew it, or correct the clock of this machine.",
    });
}
