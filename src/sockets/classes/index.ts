/** The classes of the stable socket types. */
export { Pair, Pull, Push } from './pipeline.ts'
export { Publisher, Subscriber, XPublisher, XSubscriber } from './publishing.ts'
export { Reply, Request } from './requests.ts'
export {
  Dealer,
  Router,
  type RouterConnectOptions,
  Stream,
  type StreamConnectOptions,
} from './routing.ts'
